package io.outboxcdc.it.delivery;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.FailedTask;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.PrintedAdvice;
import io.outboxcdc.it.fixture.StackReset;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.sql.internal.task.Jdbc;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Rows that precede a slot reach Kafka, in order, unless the user states that they need not. */
@Tag("full")
class EarlierRowsIT extends OperatedPipeline {

    private static final String TOPIC = "outbox.event.order";
    private static final String SLOTS = "SELECT count(*) FROM pg_replication_slots";
    private static final String CREATE_SLOT = "SELECT pg_create_logical_replication_slot('outbox', 'pgoutput')";
    private static final String DELIVERED = "existing.rows.delivered";
    private static final String STATEMENT = DELIVERED + "=(\\w+/\\w+)";

    enum Advice {
        RECOVER,
        SNAPSHOT,
        CREATE_SLOT
    }

    private final List<UUID> written = new ArrayList<>();
    private final Map<String, String> settings = ConnectorVariant.shipped("outbox-connector.json");

    @BeforeEach
    void reset() throws Exception {
        StackReset.removeConnectors(connect());
        StackReset.apply(pipeline.stack());
        topics.close();
        topics = new Topics(pipeline.stack().bootstrapServers());
    }

    @Test
    void theRowsOfAnAdoptedOutboxPrecedeLaterEvents() throws Exception {
        outbox.execute("SELECT pg_drop_replication_slot('outbox'); DELETE FROM outbox_slot");
        write(50);

        assertThat(run(1, "schema apply --set replication=on").errors()).contains("existing_rows=publish");
        assertThat(run(0, "schema apply --set replication=on --set existing_rows=publish")
                        .text())
                .contains("outboxctl slot recover");
        write(1);
        put();
        assertThat(FailedTask.awaitCause(connect(), "outbox")).contains("OFFSET_GAP", "slot recover");
        run(0, "slot recover --yes");

        assertDelivered();
        assertThat(outbox.text("SELECT owes_events FROM outbox_slot")).isEqualTo("f");
    }

    @ParameterizedTest
    @EnumSource
    void aDeletedOffsetDoesNotHideTheLossOfAnOwnTablesSlot(Advice advice) throws Exception {
        useOwnTable();
        put();
        await().atMost(SOON)
                .until(() -> ConnectCalls.offsets(connect(), "outbox").isPresent());
        if (advice != Advice.SNAPSHOT) {
            assertDelivered();
        }
        dropSlot("outbox", "outbox");
        write(100);
        connect().deleteOffsets("outbox");
        connect().resume("outbox");

        PrintedAdvice error = awaitRefusal();
        switch (advice) {
            case RECOVER -> run(0, error.first("outboxctl (slot recover --connector \\w+)") + " --yes --accept-loss");
            case SNAPSHOT -> {
                settings.put("snapshot.mode", error.first("snapshot.mode=(\\w+)"));
                settings.put(ConnectorVariant.ROUTER + "snapshot.events", error.first("snapshot.events=(\\w+)"));
                put();
            }
            case CREATE_SLOT -> {
                written.subList(1, written.size()).clear();
                settings.put(DELIVERED, outbox.text(error.first("(SELECT .*\\))")));
                put();
            }
        }
        // A snapshot and the stream would otherwise both have the next row.
        topics.await(TOPIC, written.get(written.size() - 1), SOON);

        assertDelivered();
    }

    /** The delay widens the moment between the task's check of the empty table and the snapshot. */
    @Test
    void rowsThatArriveJustBeforeDebeziumsDefaultSnapshotAreNotPublishedInAnyOrder() throws Exception {
        useOwnTable();
        outbox.execute(CREATE_SLOT);
        settings.keySet().removeIf(name -> name.contains("snapshot."));
        settings.put("snapshot.delay.ms", "5000");
        put();
        ConnectCalls.awaitRunning(connect(), "outbox", SOON);
        write(3);

        PrintedAdvice error = new PrintedAdvice("SNAPSHOT_UNORDERED", FailedTask.awaitCause(connect(), "outbox"));
        assertThat(topics.idsOf(TOPIC)).isEmpty();
        settings.put("snapshot.mode", error.first("snapshot.mode=(\\w+)"));
        put();

        assertDelivered();
    }

    /** The table's first row commits last. Rows that are older than their table count as restored from a dump. */
    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true"})
    void aRecoveryReplacesDebeziumsDefaultSnapshot(boolean laterSlot, boolean restored) throws Exception {
        useOwnTable();
        outbox.execute("ALTER TABLE outbox ADD created_at timestamptz DEFAULT clock_timestamp() - interval '%s hours'"
                .formatted(restored ? 1 : 0));
        try (Connection slow = outbox.connect()) {
            slow.setAutoCommit(false);
            UUID last = UUID.randomUUID();
            Jdbc.execute(
                    slow,
                    "INSERT INTO outbox (id, aggregate_type, aggregate_id, payload) VALUES (?, 'order', '1', '{}')",
                    last);
            write(5);
            slow.commit();
            written.add(restored ? 0 : written.size(), last);
        }
        if (laterSlot) {
            outbox.execute("SELECT pg_create_logical_replication_slot('outbox', 'pgoutput')");
            write(2);
        }
        settings.keySet().removeIf(name -> name.contains("snapshot."));
        put();

        PrintedAdvice error = new PrintedAdvice("SNAPSHOT_UNORDERED", FailedTask.awaitCause(connect(), "outbox"));
        String recover = error.first("outboxctl (slot recover --connector \\w+)") + " --yes --accept-loss";
        if (restored) {
            assertThat(run(1, recover).errors()).contains("RECOVERY_ORDER");
            assertThat(topics.idsOf(TOPIC)).isEmpty();
        }
        // Its verification reports the reordering.
        run(restored ? 3 : 0, recover + (restored ? " --accept-reordering" : ""));

        assertDelivered();
    }

    /** The creation of a slot waits for open transactions, whose rows then precede it. */
    @Test
    void aRowThatIsCommittedWhileTheTaskCreatesTheSlotIsNotSkipped() throws Exception {
        useOwnTable();
        try (Connection writer = outbox.connect()) {
            writer.setAutoCommit(false);
            written.add(UUID.randomUUID());
            Jdbc.execute(
                    writer,
                    "INSERT INTO outbox (id, aggregate_type, aggregate_id, payload) VALUES (?, 'order', '1', '{}')",
                    written.get(0));
            put();
            await().atMost(SOON).until(() -> outbox.number(SLOTS) == 1);
            writer.commit();
        }

        awaitRefusal();
        run(0, "slot recover --yes --accept-loss");

        assertDelivered();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void deployRefusesASlotThatWasCreatedBesideRows(boolean publish, @TempDir Path folder) throws Exception {
        useOwnTable();
        write(5);
        outbox.execute(CREATE_SLOT);
        write(5);

        CommandResult refused = run(1, deploy(folder));
        assertThat(refused.text()).contains("[ROWS_BEFORE_SLOT]");
        PrintedAdvice advice = new PrintedAdvice("ROWS_BEFORE_SLOT", refused.text());
        if (publish) {
            settings.put("snapshot.mode", advice.first("snapshot.mode=(\\w+)"));
            settings.put(ConnectorVariant.ROUTER + "snapshot.events", advice.first("snapshot.events=(\\w+)"));
            run(0, deploy(folder));
        } else {
            written.subList(0, 5).clear();
            settings.put(DELIVERED, advice.first(STATEMENT));
            run(0, deploy(folder));
        }

        await().atMost(SOON).untilAsserted(() -> assertThat(topics.idsOf(TOPIC)).hasSameElementsAs(written));
    }

    /** A recovery lists the rows of a table with a primary key, and reinserts those of another. */
    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true"})
    void aNamedOutboxSkipsNoRowBeforeASlotThatWasCreatedByHand(boolean publish, boolean primaryKey) throws Exception {
        useOwnTable();
        if (!primaryKey) {
            outbox.execute("ALTER TABLE outbox DROP CONSTRAINT outbox_pkey, REPLICA IDENTITY FULL");
            outbox.execute("ALTER PUBLICATION outbox SET (publish = 'insert')");
        }
        write(5);
        outbox.execute(CREATE_SLOT);
        settings.remove("snapshot.mode");
        settings.put("outbox.name", "outbox");
        put();

        PrintedAdvice error = new PrintedAdvice("OFFSET_GAP", FailedTask.awaitCause(connect(), "outbox"));
        if (publish) {
            run(0, error.first("outboxctl (slot recover --connector \\w+)") + " --yes --accept-loss");
        } else {
            written.clear();
            settings.put(DELIVERED, error.first(STATEMENT));
            put();
        }

        assertDelivered();
    }

    @ParameterizedTest
    @CsvSource({"false, true", "true, false"})
    void aSlotThatWasRecreatedByHandSkipsNoEvent(boolean stated, boolean primaryKey) throws Exception {
        useOwnTable();
        if (!primaryKey) {
            outbox.execute("ALTER TABLE outbox DROP CONSTRAINT outbox_pkey, REPLICA IDENTITY FULL");
            outbox.execute("ALTER PUBLICATION outbox SET (publish = 'insert')");
        }
        String first = outbox.text("SELECT lsn FROM pg_create_logical_replication_slot('outbox', 'pgoutput')");
        if (stated) {
            settings.put(DELIVERED, first);
        }
        put();
        assertDelivered();
        dropSlot("outbox", "outbox");
        write(100);
        outbox.execute(CREATE_SLOT);
        connect().deleteOffsets("outbox");
        connect().resume("outbox");

        PrintedAdvice error = new PrintedAdvice("OFFSET_GAP", FailedTask.awaitCause(connect(), "outbox"));
        run(0, error.first("outboxctl (slot recover --connector \\w+)") + " --yes --accept-loss");

        assertDelivered();
    }

    @Test
    void deployAcceptsRowsThatTheSlotHas(@TempDir Path folder) throws Exception {
        useOwnTable();
        outbox.execute(CREATE_SLOT);
        write(5);

        run(0, deploy(folder));

        assertDelivered();
    }

    private String deploy(Path folder) throws IOException {
        return "deploy " + Files.writeString(folder.resolve("outbox.json"), ConnectorVariant.json(settings))
                + " --connector=outbox";
    }

    /** A crash or a failover resets the statistics too. */
    @Test
    void deletedRowsAreNoticedAfterTheStatisticsWereReset() throws Exception {
        useOwnTable();
        write(3);
        outbox.execute("DELETE FROM outbox");
        await().atMost(SOON).until(() -> outbox.number("SELECT pg_stat_get_tuples_deleted('outbox'::regclass)") == 3);
        outbox.execute("SELECT pg_stat_reset_single_table_counters('outbox'::regclass)");

        put();

        awaitRefusal();
    }

    private PrintedAdvice awaitRefusal() throws SQLException {
        String error = FailedTask.awaitCause(connect(), "outbox");
        assertThat(error).contains("SLOT_MISSING");
        assertThat(outbox.number(SLOTS)).isZero();
        return new PrintedAdvice("SLOT_MISSING", error);
    }

    /** A table without the supporting tables, and without a slot. */
    private void useOwnTable() throws SQLException {
        outbox.execute("SELECT pg_drop_replication_slot('outbox')");
        outbox.execute("""
                DROP PUBLICATION outbox;
                DROP OWNED BY outbox_owner CASCADE;
                CREATE TABLE outbox (id uuid PRIMARY KEY, aggregate_type text, aggregate_id text, event_type text, payload jsonb, headers jsonb);
                GRANT SELECT ON outbox TO outbox_cdc;
                CREATE PUBLICATION outbox FOR TABLE outbox""");
    }

    private void put() {
        connect().put("outbox", ConnectorVariant.json(settings));
    }

    private void write(int events) throws SQLException {
        for (int event = 0; event < events; event++) {
            written.add(outbox.insert(OutboxRow.of("order").key("1")));
        }
    }

    private void assertDelivered() throws SQLException {
        written.add(delivered(OutboxRow.of("order").key("1")));
        assertThat(topics.idsOf(TOPIC)).isEqualTo(written);
    }
}
