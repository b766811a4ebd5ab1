package io.outboxcdc.monitor;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.health.alert.AlertRule;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/** Each release's state file opens whole. Its content is compared, because {@link StateFile} omits what it cannot read. */
class StoredStateTest {

    static final Path FIXTURES = Path.of("../integration-tests/src/test/resources/stored");

    static List<Path> files() throws IOException {
        return find("monitor-state.*");
    }

    static List<Path> ofTheRecorder() throws IOException {
        return find("monitor-state.json");
    }

    @ParameterizedTest
    @MethodSource("files")
    void everyValueSurvivesTheNextSave(Path file, @TempDir Path folder) throws IOException {
        Path saved = folder.resolve("state.json");

        new StateFile(saved).write(new StateFile(file).read().orElseThrow());

        assertThat(values(saved)).containsAllEntriesOf(values(file));
    }

    @ParameterizedTest
    @MethodSource("ofTheRecorder")
    void theAlertForTheDeadLettersStillFiresAndCountsAsSent(Path file) {
        StateFile.State state = new StateFile(file).read().orElseThrow();

        assertThat(state.samples().slots()).containsKey("main/outbox");
        assertThat(state.alerts()).anyMatch(alert -> alert.rule() == AlertRule.DEAD_LETTERS && alert.firing());
        assertThat(state.receivers())
                .hasEntrySatisfying(
                        "log",
                        log -> assertThat(log.told()).containsKey("OutboxDeadLetters{database=main, slot=outbox}"));
    }

    private static List<Path> find(String name) throws IOException {
        try (Stream<Path> files = Files.walk(FIXTURES)) {
            return files.filter(file -> file.getFileName().toString().matches(name))
                    .sorted()
                    .toList();
        }
    }

    /** Each value that is not null, by its JSON pointer. */
    private static Map<String, JsonNode> values(Path file) throws IOException {
        Map<String, JsonNode> values = new TreeMap<>();
        collect("", new ObjectMapper().readTree(file.toFile()), values);
        return values;
    }

    private static void collect(String pointer, JsonNode node, Map<String, JsonNode> values) {
        if (node.isObject()) {
            node.forEachEntry((name, member) -> collect(pointer + "/" + name, member, values));
        } else if (node.isArray()) {
            for (int i = 0; i < node.size(); i++) {
                collect(pointer + "/" + i, node.get(i), values);
            }
        } else if (!node.isNull()) {
            values.put(pointer, node);
        }
    }
}
