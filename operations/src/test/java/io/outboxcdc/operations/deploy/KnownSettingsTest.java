package io.outboxcdc.operations.deploy;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.connect.file.ConnectorFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/** Detects misspelled settings in a connector file without a worker. */
class KnownSettingsTest {

    private static final Path SHIPPED = Path.of("..", "connector-configs");

    static List<Path> shipped() throws IOException {
        try (Stream<Path> files = Files.list(SHIPPED)) {
            return files.filter(file -> file.toString().endsWith(".json")).toList();
        }
    }

    @ParameterizedTest
    @MethodSource("shipped")
    void everySettingOfTheShippedFilesIsKnown(Path file) throws IOException {
        assertThat(Deployment.checkOffline(request(settings(file)))).noneMatch(Problem::blocksDeployment);
    }

    @ParameterizedTest
    @CsvSource({
        "slot.nmae, slot.name",
        "transforms.outbox.rout.topic.replacement, transforms.outbox.route.topic.replacement",
        "error.tolerance, errors.tolerance"
    })
    void aMisspeltOneIsRefusedWithTheNearestName(String misspelt, String nearest) throws IOException {
        Map<String, String> settings = settings(SHIPPED.resolve("outbox-connector.json"));
        settings.put(misspelt, "x");

        assertThat(Deployment.checkOffline(request(settings)))
                .filteredOn(Problem::blocksDeployment)
                .singleElement()
                .satisfies(
                        problem -> assertThat(problem.toString()).contains(misspelt, "Did you mean " + nearest + "?"));
    }

    @ParameterizedTest
    @CsvSource({"300000, 0", "1000, 1"})
    void theWorkersFlushIntervalIsAcceptedOnlyWhereItRelaxesThresholds(String millis, int refusals) throws IOException {
        Map<String, String> settings = settings(SHIPPED.resolve("outbox-connector.json"));
        settings.put("offset.flush.interval.ms", millis);

        assertThat(Deployment.checkOffline(request(settings)))
                .filteredOn(Problem::blocksDeployment)
                .hasSize(refusals);
    }

    @Test
    void settingsOfAnUnknownConnectorClassAreAccepted() {
        Map<String, String> settings = Map.of("connector.class", "x.Connector", "whatever", "x");

        assertThat(KnownSettings.of(settings)).containsExactlyInAnyOrderElementsOf(settings.keySet());
    }

    private static Map<String, String> settings(Path file) throws IOException {
        return new TreeMap<>(ConnectorFile.parse(Files.readString(file)).settings());
    }

    private static DeploymentRequest request(Map<String, String> settings) {
        return new DeploymentRequest("outbox", settings, Optional.empty(), Optional.empty(), Set.of());
    }
}
