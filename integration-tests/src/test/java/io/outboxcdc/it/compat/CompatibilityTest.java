package io.outboxcdc.it.compat;

import io.outboxcdc.monitor.serve.View;
import io.outboxcdc.relay.serve.Counts;
import io.outboxcdc.service.ReadOnlyServer.Site;
import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

import static org.assertj.core.api.Assertions.assertThat;

/** Every released name and HTTP route still exists, for the programs, scripts and dashboards that use it. */
class CompatibilityTest {

    /** No page offers these packages to users, so a new public signature in them would be frozen for nothing. */
    private static final Pattern CLOSED_PACKAGES = Pattern.compile("java (admin|service|stack)\\..*");

    private static Set<String> released;
    private static Set<String> current;
    private static List<String> added;

    @BeforeAll
    static void readNames() throws Exception {
        released = new TreeSet<>();
        for (File release : FileUtils.listFiles(new File("src/test/resources/released"), new String[] {"txt"}, false)) {
            released.addAll(Files.readAllLines(release.toPath()));
        }
        current = PublicSurface.of(Path.of(".."));
        // A signature with an internal type is itself internal.
        added = current.stream()
                .filter(line -> !released.contains(line) && !line.matches("java .*\\.internal\\..*"))
                .toList();
        // The baseline of the next release.
        Files.write(Path.of("target/surface.txt"), added);
    }

    @Test
    void everyReleasedNameStillExists() {
        assertThat(released).isNotEmpty();
        assertThat(released.stream().filter(line -> !current.contains(line)))
                .as("Released, but removed or changed. Restore each, as an alias or a deprecated facade if need be")
                .isEmpty();
    }

    @Test
    void packagesThatNoPageOffersGainNoPublicSignature() {
        assertThat(released).anyMatch(CLOSED_PACKAGES.asMatchPredicate());
        assertThat(added.stream().filter(CLOSED_PACKAGES.asMatchPredicate()))
                .as("New and public. Make each package-private, or move it to a package named internal")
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
