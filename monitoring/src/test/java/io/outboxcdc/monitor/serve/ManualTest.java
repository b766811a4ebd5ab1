package io.outboxcdc.monitor.serve;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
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

    @ParameterizedTest
    @CsvSource({
        "concepts/architecture.md, images/processes.svg",
        "concepts/guarantees.md, images/slot-and-offset.svg",
        "how-to/check-pipeline-health.md, images/repairs.svg",
        "reference/performance.md, drain.svg"
    })
    void aPageEmbedsItsPicture(String page, String picture) throws IOException {
        String content = Base64.getEncoder().encodeToString(Files.readAllBytes(Path.of("../docs", picture)));

        assertThat(Manual.at("/docs/" + page).orElseThrow())
                .contains("<img src=\"data:image/svg+xml;base64," + content);
    }

    @Test
    void aDirectoryHasTheFormerAnchorsOfItsReadme() throws IOException {
        assertThat(Manual.at("/sql/").orElseThrow()).contains("id=\"the-order-and-why\"");
    }
}
