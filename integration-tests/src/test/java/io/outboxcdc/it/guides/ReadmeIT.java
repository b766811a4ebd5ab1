package io.outboxcdc.it.guides;

import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.SharedPipeline;
import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.Topics;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** Checks the README's example event, plugin archive and demo. */
@RequiresProgram("tar")
class ReadmeIT {

    static final UUID EVENT = UUID.fromString("8d6f8c1e-3f0a-4c9b-9a51-0c6d2a7e4b10");

    private static final Path README = TestHome.path().resolve("README.md");

    @Test
    void theEventOfTheReadmeBecomesTheRecordOfTheReadme() throws Exception {
        String shown = block("topic    outbox.event");

        try (SharedPipeline pipeline = SharedPipeline.start();
                Connection connection = pipeline.stack().postgres().connect();
                Statement statement = connection.createStatement();
                Topics topics = new Topics(pipeline.stack())) {
            statement.execute(block("INSERT INTO outbox"));
            ConsumerRecord<byte[], byte[]> record = topics.await("outbox.event.invoice", EVENT, Duration.ofMinutes(3));

            assertThat(asTheReadmeShows(record)).isEqualTo(shown);
        }
    }

    @Test
    void theArchiveOfTheReadmeUnpacksIntoAPluginPath(@TempDir Path pluginPath) throws Exception {
        String unpack = block("mvn -Dquick -DskipTests package -pl smt-outbox-router")
                .lines()
                .filter(line -> line.startsWith("sh "))
                .collect(Collectors.joining("\n"));
        assertThat(unpack).endsWith(" /opt/kafka/plugins");

        Shell.run(
                unpack.replace("/opt/kafka/plugins", "\"$PLUGIN_PATH\""), Map.of("PLUGIN_PATH", pluginPath.toString()));

        assertThat(files(pluginPath.resolve("debezium-connector-postgres")))
                .contains("smt-outbox-router-" + TestHome.projectVersion() + ".jar")
                .isEqualTo(files(TestHome.path()
                        .resolve("demo/local-stack/target/runtime/plugins/debezium-connector-postgres")));
    }

    @Test
    @Tag("full")
    void theFirstCommandDeliversEveryEvent() throws Exception {
        String demo = block("./outboxctl demo").lines().findFirst().orElseThrow();

        assertThat(Shell.run(demo, Map.of())).contains("100 events: 0 lost, 0 duplicated, 0 out of order");
    }

    static String asTheReadmeShows(ConsumerRecord<byte[], byte[]> record) {
        return "topic    " + record.topic() + "\nkey      " + new String(record.key(), UTF_8) + "\nheaders  "
                + String.join("\n         ", Topics.headers(record)) + "\nvalue    "
                + new String(record.value(), UTF_8);
    }

    /** The text between code fences that begins with the given words. */
    static String block(String begin) {
        return Pattern.compile("(?m)^ *```\\w*\\n(.*?)^ *```", Pattern.DOTALL)
                .matcher(read(README))
                .results()
                .map(found -> found.group(1).stripTrailing().stripIndent())
                .filter(text -> text.startsWith(begin))
                .collect(Collectors.collectingAndThen(Collectors.toList(), found -> {
                    assertThat(found)
                            .as("blocks of README.md that begin with: " + begin)
                            .hasSize(1);
                    return found.get(0);
                }));
    }

    private static List<String> files(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }
}
