package io.outboxcdc.it.compat;

import io.outboxcdc.monitor.serve.View;
import io.outboxcdc.relay.serve.Counts;
import io.outboxcdc.service.Request;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;

/** Every name and HTTP route in the last release's user docs still exists, for the programs, scripts and dashboards that use it. */
class CompatibilityTest {

    private static final Path BASELINE = Path.of("src/test/resources/released/documented-names.txt");
    private static final String ROUTE = "route ";

    @Test
    void everyDocumentedNameStillExists() throws Exception {
        Set<String> current = PublicSurface.of(Path.of(".."));
        // The next release's baseline is selected from this file.
        Files.write(Path.of("target/surface.txt"), current);

        assertThat(Files.readAllLines(BASELINE))
                .isNotEmpty()
                .filteredOn(line -> !line.startsWith(ROUTE) && !current.contains(line))
                .as("Documented, but removed or changed. Restore each, or add an upgrade step and delete its line")
                .isEmpty();
    }

    @ParameterizedTest
    @MethodSource
    void theMonitorServes(String route) throws IOException {
        var pages = new io.outboxcdc.monitor.serve.Pages(
                () -> View.NONE, Instant::now, Instant.now(), Duration.ofHours(1), false);

        assertThat(pages.at(new Request("/no-such-route", Map.of(), null, "")).status())
                .isEqualTo(404);
        assertThat(pages.at(new Request(route, Map.of(), null, "")).status()).isNotEqualTo(404);
    }

    static List<String> theMonitorServes() throws IOException {
        return routes("monitor");
    }

    @ParameterizedTest
    @MethodSource
    void theRelayServes(String route) throws IOException {
        var pages = new io.outboxcdc.relay.serve.Pages(new Counts(), () -> "");

        assertThat(pages.at(new Request("/no-such-route", Map.of(), null, "")).status())
                .isEqualTo(404);
        assertThat(pages.at(new Request(route, Map.of(), null, "")).status()).isNotEqualTo(404);
    }

    static List<String> theRelayServes() throws IOException {
        return routes("relay");
    }

    private static List<String> routes(String program) throws IOException {
        String prefix = ROUTE + program + " ";
        return Files.readAllLines(BASELINE).stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .toList();
    }
}
