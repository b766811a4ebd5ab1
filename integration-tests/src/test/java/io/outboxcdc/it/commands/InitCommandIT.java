package io.outboxcdc.it.commands;

import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.pipeline.connect.file.ConnectorFile;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/** The files that init writes. Needs no stack. */
@Tag("ci")
public class InitCommandIT {

    @Test
    @Tag("smoke")
    void theNameOutboxGivesTheShippedScripts(@TempDir Path folder) throws Exception {
        assertThat(init(folder, "--name=outbox")).isZero();

        assertThat(SqlScripts.inFolder(folder.resolve("sql")).texts())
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
    void theWorkerSettingsFollowTheDeliveryModeAndLeaveTheClusterIdentityAlone(@TempDir Path folder) throws Exception {
        Path worker = folder.resolve("connect-worker.properties");

        init(folder, "--name=billing", "--exactly-once");
        assertThat(worker)
                .content()
                .contains(
                        "exactly.once.source.support=enabled",
                        "offset.flush.interval.ms=1000",
                        "scheduled.rebalance.max.delay.ms=")
                .doesNotContain("group.id", "storage.topic", "bootstrap.servers");
        init(folder, "--name=billing", "--force");
        assertThat(worker).content().doesNotContain("exactly.once.source.support=enabled");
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
                .contains("outbox.broker=" + broker, "table.name=public.outbox_server_offset")
                .doesNotContain("producer.", "topic.creation.", "${env:", "exactly.once");
        assertThat(folder.resolve("slot-monitor.properties")).content().doesNotContain("connect", "audit");
    }

    @Test
    @Tag("smoke")
    void aSecuredWorkerKeepsItsLoginAndProviders(@TempDir Path folder) throws Exception {
        Path worker = Files.writeString(
                folder.resolve("existing.properties"),
                "group.id=shared\nconfig.storage.topic=c\noffset.storage.topic=o\nstatus.storage.topic=s\nconfig.providers=vault\nsasl.jaas.config=secret");

        assertThat(init(folder, "--name=billing", "--secure", "--worker-config=" + worker))
                .isZero();

        assertThat(folder.resolve("connect-worker.properties"))
                .content()
                .contains("config.providers=vault,env,file")
                .doesNotContain("sasl.");
        assertThat(folder.resolve("kafka-admin.sh"))
                .content()
                .contains("--transactional-id shared-billing-", "--topic o\n")
                .doesNotContain("billing-worker", "--add-config ");
    }

    @Test
    @Tag("smoke")
    void aPasswordFileReplacesTheVariableOfEveryShard(@TempDir Path folder) throws Exception {
        assertThat(init(folder, "--name=billing", "--shards=2", "--password-file=/run/secrets/db"))
                .isZero();

        assertThat(folder.resolve("connector-2-of-2.json"))
                .content()
                .contains("${file:/run/secrets/db:password}")
                .doesNotContain("DB_PASSWORD");
        assertThat(folder.resolve("connect-worker.properties"))
                .content()
                .contains("config.providers=env,file\n", "allowed.paths=/run/secrets\n");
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
    @CsvSource({"--format=json,lz4", "--compression=GZIP,gzip", "--compression=none,none", "--compression=zstd,zstd"})
    void everyShardGetsTheCodec(String option, String codec, @TempDir Path folder) throws Exception {
        assertThat(init(folder, "--name=billing", "--shards=2", option)).isZero();

        for (String file : List.of("connector-1-of-2.json", "connector-2-of-2.json")) {
            assertThat(ConnectorFile.parse(Files.readString(folder.resolve(file)))
                            .settings())
                    .containsEntry("producer.override.compression.type", codec);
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

    public static int init(Path folder, String... options) throws Exception {
        return Outboxctl.start(Stream.concat(Stream.of("init", folder.toString()), Stream.of(options))
                        .toArray(String[]::new))
                .awaitExit(Duration.ofMinutes(1));
    }
}
