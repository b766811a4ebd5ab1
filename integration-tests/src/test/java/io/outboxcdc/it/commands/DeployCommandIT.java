package io.outboxcdc.it.commands;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OnSharedPipeline;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.stack.PostgresAddress;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.LongUnaryOperator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** {@code outboxctl deploy} refuses a connector that would lose events, and reports one that does not deliver. */
@Tag("full")
class DeployCommandIT extends OnSharedPipeline {

    private static final Duration SOON = Duration.ofMinutes(5);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int REFUSED = 1;
    private static final String PASSWORD = "not-to-be-shown";

    @TempDir
    private Path folder;

    @BeforeAll
    static void start() throws SQLException {
        outbox.execute("ALTER ROLE outbox_monitor PASSWORD '" + PASSWORD + "'");
        failFast();
    }

    @Test
    void allErrorsOfADeploymentAreReportedTogether() throws Exception {
        ConnectorVariant bad = ConnectorVariant.named("nowhere")
                .with("errors.tolerance", "all")
                .with("database.password", "hunter2")
                .with("value.converter", "org.apache.kafka.connect.json.JsonConverter")
                .with("snapshot.mode", "sometimes")
                .with("hartbeat.interval.ms", "1000");

        CommandResult run = run("nowhere", bad).expect(REFUSED, SOON);
        assertThat(run.output()).doesNotContain("+ slot.name=");
        assertThat(run.errors())
                .contains(
                        "[errors.tolerance] ",
                        "[database.password] a secret in clear",
                        "[value.converter] ",
                        "[snapshot.mode] the worker refuses",
                        "[hartbeat.interval.ms] ",
                        "Did you mean heartbeat.interval.ms?",
                        "[SLOT_MISSING] slot nowhere",
                        "[PUBLICATION_MISSING] publication nowhere")
                .doesNotContain("hunter2");
        assertThat(connect().names()).doesNotContain("nowhere");
    }

    /** Checking the default value instead would add misleading advice to accept a loss. */
    @Test
    void aMisspelledNameCausesOnlyOneFinding() throws Exception {
        ConnectorVariant misspelt = ready("misspelt").without("slot.name").with("slot.nmae", "misspelt");

        assertThat(refusal("misspelt", misspelt).lines().filter(line -> line.contains("To do: ")))
                .singleElement()
                .asString()
                .contains("[slot.nmae] ", "Did you mean slot.name?");
    }

    @Test
    void aDelegatesSettingIsKeptAndAMisspelledOneIsCorrectedAsAdvised() throws Exception {
        String delegate = "value.converter.delegate.converter.type";
        ConnectorVariant binary = ready("delegated")
                .with("value.converter", "io.debezium.converters.BinaryDataConverter")
                .with(delegate + ".schemas.enable", "false")
                .with("producer.override.sasl.plugin.option", "x")
                .with("value.converter.delegate.converter.tpye", "org.apache.kafka.connect.json.JsonConverter");
        assertThat(refusal("delegated", binary)).contains("Did you mean " + delegate + "?");

        binary = binary.without("value.converter.delegate.converter.tpye")
                .with(delegate, "org.apache.kafka.connect.json.JsonConverter");
        assertThat(deployed("delegated", binary)).doesNotContain("[" + delegate, "[producer.override.sasl");

        UUID id = UUID.randomUUID();
        outbox.execute("INSERT INTO delegated (id, aggregate_type, aggregate_id, payload) VALUES ('" + id
                + "', 'delegated', '1', '7')");
        try (Topics records = new Topics(pipeline.stack())) {
            assertThat(records.await("outbox.event.delegated", id, SOON).value())
                    .asString(StandardCharsets.UTF_8)
                    .isEqualTo("\"7\"");
        }
        connect().delete("delegated");
    }

    @Test
    void aConverterThatCannotStartIsReportedWithItsOwnMessage() throws Exception {
        ConnectorVariant broken = ready("undelegated")
                .with("value.converter", "io.debezium.converters.BinaryDataConverter")
                .with("value.converter.delegate.converter.type", "com.example.AbsentConverter");

        assertThat(refusal("undelegated", broken)).contains("has failed", "com.example.AbsentConverter");
        connect().delete("undelegated");
    }

    @Test
    @Tag("smoke")
    void aConnectorIsDeployedThenChangedAndLeftAloneWhenNothingChanges() throws Exception {
        ConnectorVariant first = ready("deployed");

        assertThat(deployed("deployed", first, "--dry-run"))
                .contains("is new", "+ slot.name=deployed", "Nothing was done");
        assertThat(connect().names()).doesNotContain("deployed");

        assertThat(deployed("deployed", first)).contains("Connector deployed delivers");
        assertThat(outbox.slotIsRead("deployed")).isTrue();
        assertThat(deployed("deployed", first)).contains("No change");

        ConnectorVariant second = first.with("max.batch.size", "7000");
        assertThat(deployed("deployed", second, "--dry-run")).contains("~ max.batch.size=16384 -> 7000");
        assertThat(deployed("deployed", first))
                .as("the dry run has changed nothing")
                .contains("No change");
        assertThat(deployed("deployed", second))
                .contains("~ max.batch.size=16384 -> 7000", "Connector deployed delivers");
        connect().delete("deployed");
    }

    @Test
    void anInterruptedDeploymentIsCompletedAndAPausedConnectorIsKept() throws Exception {
        ConnectorVariant kept = ready("kept");
        connect().createStopped("kept", ConnectClient.parse(kept.json()));

        assertThat(deployed("kept", kept, "--keep-existing")).contains("Connector kept delivers");

        connect().pause("kept");
        await().atMost(SOON)
                .until(() -> connect()
                        .status("kept")
                        .orElseThrow()
                        .connector()
                        .name()
                        .equals("PAUSED"));
        assertThat(deployed("kept", kept, "--keep-existing")).contains("Connector kept is unchanged");
        connect().delete("kept");
    }

    @Test
    void anOffsetThatDoesNotFitSlotAndServerIsRefusedAlsoWhenItsConnectorIsMissing() throws Exception {
        ConnectorVariant moved = ready("moved");
        deployed("moved", moved);
        await().atMost(SOON)
                .until(() -> ConnectCalls.offsets(connect(), "moved").isPresent());
        connect().stop("moved");
        await().atMost(SOON).until(() -> !outbox.slotIsRead("moved"));
        String offsets = ConnectCalls.offsets(connect(), "moved").orElseThrow();
        outbox.writeElsewhere();
        outbox.execute("SELECT pg_replication_slot_advance('moved', pg_current_wal_lsn())");

        assertThat(refusal("moved", moved))
                .contains("[OFFSET_GAP] ", "outboxctl slot recover")
                .doesNotContain("DELETE");

        ConnectCalls.setOffsets(
                connect(), "moved", "{\"offsets\": " + with(offsets, position -> position + (1L << 40)) + "}");
        assertThat(refusal("moved", moved)).contains("[OFFSET_AHEAD] ");
        connect().delete("moved");
        assertThat(refusal("moved", moved)).contains("[OFFSET_AHEAD] ");
        assertThat(connect().names()).as("made to see the offset, and removed").doesNotContain("moved");

        connect().createStopped("moved", ConnectClient.parse(moved.json()));
        ConnectCalls.setOffsets(connect(), "moved", "{\"offsets\": " + offsets + "}");
        outbox.execute("SELECT pg_drop_replication_slot('moved')");
        assertThat(refusal("moved", moved)).contains("[OFFSET_WITHOUT_SLOT] ", "[SLOT_MISSING] ");

        outbox.execute("SELECT pg_create_logical_replication_slot('moved', 'pgoutput')");
        outbox.execute(
                "INSERT INTO outbox_slot SELECT slot_name, 'moved', confirmed_flush_lsn FROM pg_replication_slots"
                        + " WHERE slot_name = 'moved'");
        outbox.writeElsewhere();
        long later = Lsn.parse(outbox.walPosition()).position();
        outbox.writeElsewhere();
        ConnectCalls.setOffsets(connect(), "moved", "{\"offsets\": " + with(offsets, position -> later) + "}");
        assertThat(refusal("moved", moved)).contains("[OFFSET_OF_ANOTHER_SLOT] ");
        outbox.execute("DELETE FROM outbox_slot WHERE slot_name = 'moved'");

        outbox.execute("INSERT INTO moved (id, aggregate_type, aggregate_id, payload)"
                + " VALUES (gen_random_uuid(), 'moved', '1', '{}')");
        long passed = Lsn.parse(outbox.walPosition()).position();
        outbox.writeElsewhere();
        String ofLongAgo = with(offsets, position -> passed).replaceAll("(?<=\"ts_usec\":)\\d+", "0");
        ConnectCalls.setOffsets(connect(), "moved", "{\"offsets\": " + ofLongAgo + "}");
        outbox.execute("ALTER ROLE outbox_monitor REPLICATION");
        assertThat(refusal("moved", moved)).contains("[OFFSET_PASSED] ");
        outbox.execute("ALTER ROLE outbox_monitor NOREPLICATION");
        assertThat(run("moved", moved, "--dry-run").expect(0, SOON).everything())
                .contains("[NOT_CHECKED] ", "slot moved");
        connect().delete("moved");
    }

    @Test
    void aTaskThatFailsIsReportedInOneLineWithItsRootCauseAndWhatToDo() throws Exception {
        Path file = file(ConnectorVariant.named("failing"));

        Outboxctl run =
                Outboxctl.start("deploy", file.toString(), "--connector", "failing", "--connect-url", connectUrl());
        run.expect(REFUSED, SOON);
        assertThat(run.errorLines())
                .singleElement()
                .asString()
                .contains("autocreation is disabled", "recover-and-fail-over.md#after-a-dropped-publication");
        connect().delete("failing");
    }

    @Test
    void anIdleConnectorDeploysWithoutDatabaseChecks() throws Exception {
        ConnectorVariant quiet = ready("quiet").without("heartbeat.interval.ms");

        CommandResult run = Outboxctl.start(
                        "deploy",
                        file(quiet).toString(),
                        "--connector",
                        "quiet",
                        "--connect-url",
                        connectUrl(),
                        "--accept",
                        "heartbeat.action.query")
                .expect(0, SOON);
        assertThat(run.output()).contains("[DELIVERY_NOT_SEEN] ", "Connector quiet runs.");
        connect().delete("quiet");
    }

    @Test
    void aTaskThatFailsAtItsFirstEventIsNotReportedAsDelivering() throws Exception {
        ConnectorVariant strict = ready("strict").with("transforms.outbox.on.invalid.event", "fail");
        outbox.execute("INSERT INTO strict (id, aggregate_type, aggregate_id, payload)"
                + " VALUES (gen_random_uuid(), 'no topic/', '1', '{}')");

        assertThat(refusal("strict", strict)).contains("is deployed and has failed", "TOPIC_ILLEGAL");
        Outboxctl again = run("strict", strict, "--keep-existing");
        again.awaitExit(SOON);
        assertThat(again.output()).contains("is RUNNING, and its task has FAILED");

        connect().delete("strict");
    }

    @Test
    void aWorkerThatIsJustStartingIsWaitedFor() throws Exception {
        ConnectorVariant early = ready("early");
        pipeline.stack().connectProcess().kill();

        Outboxctl run = run("early", early, "--wait", "300");
        pipeline.stack().connectProcess().start();

        run.expect(0, SOON);
        assertThat(outbox.slotIsRead("early")).isTrue();
        connect().delete("early");
    }

    /** A connector whose table, publication and slot are there. */
    private static ConnectorVariant ready(String name) throws Exception {
        ConnectorVariant variant = ConnectorVariant.named(name);
        variant.createTable(outbox, "jsonb");
        outbox.execute("ALTER PUBLICATION " + name + " SET (publish_via_partition_root = true)");
        return variant;
    }

    private static String with(String offsets, LongUnaryOperator change) throws Exception {
        var all = JSON.readTree(offsets);
        ObjectNode offset = (ObjectNode) all.path(0).path("offset");
        for (String position : List.of("lsn", "lsn_proc", "lsn_commit")) {
            if (offset.has(position)) {
                offset.put(position, change.applyAsLong(offset.path(position).asLong()));
            }
        }
        return all.toString();
    }

    private String deployed(String name, ConnectorVariant variant, String... more) throws Exception {
        return run(name, variant, more).expect(0, SOON).output();
    }

    private String refusal(String name, ConnectorVariant variant) throws Exception {
        return run(name, variant).expect(REFUSED, SOON).errors();
    }

    /** As the monitor, whose rights must be enough. */
    private Outboxctl run(String name, ConnectorVariant variant, String... more) throws Exception {
        PostgresAddress postgres = pipeline.stack().postgres();
        List<String> arguments = new ArrayList<>(List.of(
                "deploy",
                file(variant).toString(),
                "--connector",
                name,
                "--connect-url",
                connectUrl(),
                "--jdbc-url",
                TestStacks.jdbcUrl(postgres) + "?user=outbox_monitor"));
        arguments.addAll(List.of(more));
        return Outboxctl.startWith(Map.of("PGPASSWORD", PASSWORD), arguments.toArray(String[]::new));
    }

    private Path file(ConnectorVariant variant) throws Exception {
        return Files.writeString(folder.resolve("connector.json"), variant.json());
    }

    private static String connectUrl() {
        return pipeline.stack().connectUrl().toString();
    }
}
