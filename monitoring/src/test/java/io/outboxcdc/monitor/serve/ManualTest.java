package io.outboxcdc.monitor.serve;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static org.assertj.core.api.Assertions.assertThat;

/** The manual that the monitor serves keeps the links of earlier releases working, for bookmarks and old alerts. */
class ManualTest {

    private static final Pattern REDIRECT = Pattern.compile("http-equiv=\"refresh\" content=\"0; url=([^\"]+)\"");

    /** Each line is a path followed by its anchors. */
    static List<String> releasedPages() throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/io/outboxcdc/monitor/serve/released-manual.txt"));
    }

    @ParameterizedTest
    @MethodSource("releasedPages")
    void aReleasedPageKeepsItsAnchorsOrRedirectsToASection(String line) throws IOException {
        List<String> address = List.of(line.split(" "));
        Matcher redirect = REDIRECT.matcher(Manual.at(address.get(0)).orElseThrow());
        if (redirect.find()) {
            address = List.of(redirect.group(1).split("#"));
        }

        String page = Manual.at(address.get(0)).orElseThrow();

        assertThat(page).doesNotContainPattern(REDIRECT);
        assertThat(address.stream().skip(1).filter(anchor -> !page.contains("id=\"" + anchor + "\"")))
                .as("anchors of %s that need an entry in moved.properties", address.get(0))
                .isEmpty();
    }

    @Test
    void aPictureThatIsNotServedIsReplacedByItsText() throws IOException {
        assertThat(Manual.at("/docs/reference/performance.md").orElseThrow())
                .contains("Bar chart")
                .doesNotContain("<img");
    }

    @Test
    void aDirectoryHasTheFormerAnchorsOfItsReadme() throws IOException {
        assertThat(Manual.at("/sql/").orElseThrow()).contains("id=\"the-order-and-why\"");
    }
}
