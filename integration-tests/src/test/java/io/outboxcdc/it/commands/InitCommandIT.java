package io.outboxcdc.it.commands;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.it.fixture.GeneratedSql;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.pipeline.connect.file.ConnectorFile;
import io.outboxcdc.pipeline.connect.file.ShippedConnector;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/** The files that init writes. Needs no stack. */
@Tag("full")
public class InitCommandIT {

    @Test
    @Tag("smoke")
    void theNameOutboxGivesTheShippedScripts(@TempDir Path folder) throws Exception {
        assertThat(init(folder, "--name=outbox")).isZero();

        assertThat(folder.resolve("sql")).doesNotExist();
        assertThat(GeneratedSql.scripts(folder).texts())
                .isEqualTo(SqlScripts.inFolder(TestHome.path().resolve("sql")).texts());
    }

    @Test
    @Tag("smoke")
    void theConnectorSharesNoNameWithTheShippedOne(@TempDir Path folder) throws Exception {
        assertThat(init(folder, "--name=billing", "--table=shop.\"Events\"")).isZero();

        ConnectorFile connector = ConnectorFile.parse(Files.readString(folder.resolve("connector.json")));
        assertThat(connector.name()).contains("billing");
        assertThat(connector.settings())
                .containsEntry("table.include.list", "shop.Events")
                .doesNotContainKey("exactly.once.support");
        assertThat(Pipeline.of(connector.settings()).settings().raw().entrySet())
                .filteredOn(setting -> !setting.getKey().equals("transforms"))
                .noneMatch(setting -> setting.getValue().matches(".*\\b(outbox\\b|OUTBOX_DB).*"));
    }

    @Test
    void theConnectorIsTheShippedFileAndNeedsNothingOfTheWorkers(@TempDir Path folder) throws Exception {
        Outboxctl.run(Map.of(), "init", folder.toString()).expect(0);

        assertThat(connector(folder)).containsAllEntriesOf(ShippedConnector.read(TestHome.path()));
        assertThat(folder).isDirectoryNotContaining("glob:**/{connect-worker.properties,postgresql.conf}");
    }

    @Test
    void theAddressAndTlsComeFromTheUrlButItsLoginDoesNot(@TempDir Path folder) throws Exception {
        String url = "postgresql://owner:hunter2@db.example.com:6432/billing?sslmode=verify-ca";

        String printed = Outboxctl.run(Map.of("JDBC_URL", url), "init", folder.toString(), "--name=billing")
                .expect(0)
                .text();

        assertThat(connector(folder))
                .containsEntry("database.hostname", "db.example.com")
                .containsEntry("database.port", "6432")
                .containsEntry("database.dbname", "billing")
                .containsEntry("database.sslmode", "verify-ca")
                .containsEntry("database.password", "${file:/opt/kafka/secrets/billing.password:password}");
        String monitor = Files.readString(folder.resolve("slot-monitor.properties"));
        assertThat(monitor).contains("=jdbc:postgresql://db.example.com:6432/billing?sslmode=verify-ca\n");
        assertThat(printed + monitor + connector(folder)).doesNotContain("hunter2");
    }

    @ParameterizedTest
    @CsvSource({"--kubernetes,kubernetes/connectors/connector.yml", "--broker=nats,application.properties"})
    void everyConnectorVerifiesTheServer(String option, String file, @TempDir Path folder) throws Exception {
        Outboxctl.run(Map.of(), "init", folder.toString(), option).expect(0);

        assertThat(Files.readAllLines(folder.resolve(file)))
                .filteredOn(line -> line.matches(".*(sslmode|jdbc:postgresql).*"))
                .isNotEmpty()
                .allMatch(line -> line.matches(".*sslmode\\W+verify-full\\W?"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"nats", "rabbitmq"})
    @Tag("smoke")
    void anotherBrokerNeedsNeitherKafkaNorConnect(String broker, @TempDir Path folder) throws Exception {
        assertThat(init(folder, "--name=billing", "--broker=" + broker)).isZero();

        assertThat(folder)
                .isDirectoryContaining("glob:**/" + broker + "-*.json")
                .isDirectoryNotContaining("glob:**/connect*");
        assertThat(folder.resolve("application.properties"))
                .content()
                .contains("outbox.broker=" + broker, "table.name=outbox_cdc.outbox_server_offset")
                .doesNotContain("producer.", "topic.creation.", "${env:", "exactly.once");
        assertThat(folder.resolve("slot-monitor.properties")).content().doesNotContain("connect", "audit");
    }

    @Test
    @Tag("smoke")
    void aSecuredWorkerKeepsItsLogin(@TempDir Path folder) throws Exception {
        Path worker = Files.writeString(
                folder.resolve("existing.properties"),
                "group.id=shared\nconfig.storage.topic=c\noffset.storage.topic=o\nstatus.storage.topic=s\nconfig.providers=vault\nsasl.jaas.config=secret");

        assertThat(init(folder, "--name=billing", "--secure", "--worker-config=" + worker))
                .isZero();

        assertThat(folder.resolve("connect-worker.properties")).doesNotExist();
        assertThat(folder.resolve("kafka-admin.sh"))
                .content()
                .contains("--transactional-id shared-billing-", "--topic o\n")
                .doesNotContain("billing-worker", "--add-config ");
    }

    @Test
    @Tag("smoke")
    void everyShardGetsThePasswordFile(@TempDir Path folder) throws Exception {
        assertThat(init(folder, "--name=billing", "--shards=2", "--password-file=/run/secrets/db"))
                .isZero();

        assertThat(folder.resolve("connector-2-of-2.json"))
                .content()
                .contains("${file:/run/secrets/db:password}")
                .doesNotContain("DB_PASSWORD");
    }

    @Test
    void editedFilesAreOverwrittenOnlyWithForce(@TempDir Path folder) throws Exception {
        init(folder, "--name=billing");
        assertThat(init(folder, "--name=billing")).isZero();
        Path edited = Files.writeString(folder.resolve("connector.json"), "{}");

        assertThat(init(folder, "--name=billing")).isOne();
        assertThat(edited).hasContent("{}");
        assertThat(init(folder, "--name=billing", "--force")).isZero();
        assertThat(edited).content().contains("billing");
    }

    @Test
    @Tag("smoke")
    void shardsDifferOnlyInTheirNames(@TempDir Path folder) throws Exception {
        assertThat(init(folder, "--name=billing", "--shards=2", "--format=cloudevents"))
                .isZero();

        assertThat(Files.readString(folder.resolve("connector-1-of-2.json"))).contains("\"/billing\"");
        List<String> second = new ArrayList<>(Files.readAllLines(folder.resolve("connector-2-of-2.json")));
        second.removeAll(Files.readAllLines(folder.resolve("connector-1-of-2.json")));
        assertThat(second)
                .map(line -> line.replaceAll("[ \",]", ""))
                .containsExactlyInAnyOrder(
                        "name:billing-2-of-2",
                        "topic.prefix:billing-2-of-2",
                        "slot.name:billing_outbox_2_of_2",
                        "publication.name:billing_outbox_2_of_2");
    }

    @ParameterizedTest
    @CsvSource({"--format=json,", "--compression=GZIP,gzip", "--compression=none,none", "--compression=zstd,zstd"})
    void everyShardGetsACodecOnlyOnRequest(String option, String codec, @TempDir Path folder) throws Exception {
        assertThat(init(folder, "--name=billing", "--shards=2", option)).isZero();

        for (String file : List.of("connector-1-of-2.json", "connector-2-of-2.json")) {
            assertThat(ConnectorFile.parse(Files.readString(folder.resolve(file)))
                            .settings()
                            .get("producer.override.compression.type"))
                    .isEqualTo(codec);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--name=a;b",
                "--name=a_b",
                "--name=a-1-of-2",
                "--name=a --shards=0",
                "--name=a --shards=65",
                "--name=a --format=xml",
                "--name=a --broker=mqtt",
                "--name=a --broker=nats --strict-order",
                "--name=a --broker=rabbitmq --shards=2",
                "--name=a --compression=zip",
                "--name=a --secure --secrets-dir=relative",
                "--name=a --secure --consumer=$(id)",
                "--name=a --secure --consumer=a-worker",
                "--name=a --secure --consumer=a",
                "--name=a --secure --broker=nats",
                "--name=a --password-file=relative",
                "--name=a --secure --password-file=/elsewhere/a.password",
                "--name=a --secure --worker-config=absent",
                "--name=a --consumer=b",
                "--name=a --table=o'x",
                "--name=a --schema=s --table=t.o",
                "--name=a --table=inbox"
            })
    void badArgumentsWriteNothing(String arguments, @TempDir Path folder) throws Exception {
        assertThat(init(folder, arguments.split(" "))).isEqualTo(2);
        assertThat(folder).isEmptyDirectory();
    }

    /** Gives the generated connectors what a local stack's worker has: variables instead of a password file, and TLS only if it is secured. */
    public static void fitToLocalStack(Path folder) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "connector*.json")) {
            for (Path file : files) {
                ObjectNode config = (ObjectNode) OperatedPipeline.JSON.readTree(file.toFile());
                ShippedConnector.variables("OUTBOX_").forEach(config::put);
                if (!config.has("database.sslrootcert")) {
                    config.put("database.sslmode", "prefer");
                }
                Files.writeString(file, config.toPrettyString());
            }
        }
    }

    private static Map<String, String> connector(Path folder) throws IOException {
        return ConnectorFile.parse(Files.readString(folder.resolve("connector.json")))
                .settings();
    }

    public static int init(Path folder, String... options) throws Exception {
        return Outboxctl.start(Stream.concat(Stream.of("init", folder.toString()), Stream.of(options))
                        .toArray(String[]::new))
                .awaitExit(Duration.ofMinutes(1));
    }
}
