package io.outboxcdc.it.compat;

import io.outboxcdc.monitor.serve.View;
import io.outboxcdc.relay.serve.Counts;
import io.outboxcdc.service.ReadOnlyServer.Site;
import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;

/** Every released name and HTTP route still exists, for the programs, scripts and dashboards that use it. */
class CompatibilityTest {

    @Test
    void everyReleasedNameStillExists() throws Exception {
        List<String> released = new ArrayList<>();
        for (File release : FileUtils.listFiles(new File("src/test/resources/released"), new String[] {"txt"}, false)) {
            released.addAll(Files.readAllLines(release.toPath()));
        }

        Set<String> current = PublicSurface.of(Path.of(".."));
        // What the next release adds. A signature with an internal type is itself internal.
        Files.write(
                Path.of("target/surface.txt"),
                current.stream()
                        .filter(line -> !released.contains(line) && !line.matches("java .*\\.internal\\..*"))
                        .toList());

        assertThat(released).isNotEmpty();
        assertThat(released.stream().filter(line -> !current.contains(line)))
                .as("Released, but removed or changed. Restore each, as an alias or a deprecated facade if need be")
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/",
                "/metrics",
                "/api/status",
                "/api/detail",
                "/api/detail/24h",
                "/api/detail/7d",
                "/health/live",
                "/health/ready",
                "/page.css",
                "/page.js",
                "/uPlot.js",
                "/uPlot.css"
            })
    void theMonitorServes(String route) throws IOException {
        assertServes(
                new io.outboxcdc.monitor.serve.Pages(
                        () -> View.NONE, Instant::now, Instant.now(), Duration.ofHours(1), false),
                route);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/metrics", "/health/live", "/health/ready"})
    void theRelayServes(String route) throws IOException {
        assertServes(new io.outboxcdc.relay.serve.Pages(new Counts(), () -> ""), route);
    }

    private static void assertServes(Site site, String route) throws IOException {
        assertThat(site.at("/no-such-route", null).status()).isEqualTo(404);
        assertThat(site.at(route, null).status()).isNotEqualTo(404);
    }
}
