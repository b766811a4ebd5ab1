package io.outboxcdc.monitor.serve;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;

import static org.assertj.core.api.Assertions.assertThat;

/** The manual that the monitor serves is complete without another host. */
class ManualTest {

    @ParameterizedTest
    @CsvSource({
        "concepts/how-it-works.md, images/processes.svg",
        "concepts/how-it-works.md, images/slot-and-offset.svg",
        "how-to/monitoring.md, images/repairs.svg",
        "reference/versions-and-figures.md, drain.svg"
    })
    void aPageEmbedsItsPicture(String page, String picture) throws IOException {
        String content = Base64.getEncoder().encodeToString(Files.readAllBytes(Path.of("../docs", picture)));

        assertThat(Manual.at("/docs/" + page).orElseThrow())
                .contains("<img src=\"data:image/svg+xml;base64," + content);
    }

    @Test
    void aDirectoryShowsItsReadme() {
        assertThat(Manual.at("/sql/").orElseThrow()).contains("id=\"settings\"");
    }
}
