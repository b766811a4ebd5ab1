package io.outboxcdc.it.sql.recovery;

import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static io.outboxcdc.it.sql.recovery.TaskStart.CREATES_SLOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** A task without an offset creates or reads the slot of an own table only if that skips no event. */
@Tag("ci")
class SlotBesideRowsIT extends EachPostgresVersion {

    private static final String INSERT = "INSERT INTO events VALUES (1, 'order', '7', '{}')";
    private static final String CREATE_SLOT =
            "SELECT pg_create_logical_replication_slot(current_database(), 'pgoutput')";
    private static final String DELIVERED = "existing.rows.delivered";

    @BeforeEach
    void createTables() throws SQLException {
        database.run("""
                CREATE TABLE events (id int PRIMARY KEY, aggregate_type text, aggregate_id text, payload text) PARTITION BY HASH (id);
                CREATE TABLE events_0 PARTITION OF events FOR VALUES WITH (MODULUS 1, REMAINDER 0);
                CREATE TABLE customers AS SELECT 1 AS id;
                CREATE TABLE documents AS SELECT 1 AS id, 'text' AS payload;
                CREATE PUBLICATION outbox FOR TABLE events, customers, documents WITH (publish = 'insert', publish_via_partition_root = true);
                CREATE ROLE outbox_cdc LOGIN REPLICATION""");
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # the table,  readable, snapshot.mode, snapshot.events, refused
              new,         true,    no_data,       route,           false
              new,         false,   no_data,       route,           false
              rolled back, true,    no_data,       route,           false
              has a row,   true,    no_data,       route,           true
              has a row,   false,   no_data,       route,           true
              hides a row, true,    no_data,       route,           true
              has a row,   true,    initial,       route,           false
              has a row,   true,    initial,       drop,            true
              cleaned up,  true,    initial,       route,           false
              emptied,     true,    no_data,       route,           true
              emptied,     false,   no_data,       route,           true
              emptied,     true,    initial,       route,           true
            """)
    void theTaskDecidesByTheTablesRows(String table, boolean readable, String mode, String events, boolean refused)
            throws SQLException {
        switch (table) {
            case "new" -> {}
            case "rolled back" -> rollBack();
            case "hides a row" -> database.run(INSERT, "ALTER TABLE events ENABLE ROW LEVEL SECURITY");
            case "emptied" -> writeAndDelete();
            case "cleaned up" -> {
                writeAndDelete();
                database.run(INSERT);
            }
            default -> database.run(INSERT);
        }
        if (readable) {
            database.run("GRANT SELECT ON events TO outbox_cdc");
        }
        TaskStart task = task().with("snapshot.mode", mode).with("transforms.outbox.snapshot.events", events);

        if (refused) {
            assertThatThrownBy(task::withoutOffset)
                    .hasMessageStartingWith("SLOT_MISSING:")
                    .hasMessageContainingAll("public.events", "slot recover", "pg_create_logical_replication_slot");
        } else {
            assertThat(task.withoutOffset()).isEqualTo(CREATES_SLOT);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSnapshotPublishesRowsOnlyIfTheConnectorNamesIt(boolean slotExists) throws SQLException {
        database.run("GRANT SELECT ON events TO outbox_cdc");
        TaskStart task = atSlot().without("snapshot.mode");
        if (slotExists) {
            database.run(CREATE_SLOT);
        }
        assertThatCode(task::withoutOffset).doesNotThrowAnyException();

        database.run(INSERT, INSERT.replace("1", "2"));

        assertThatThrownBy(task::withoutOffset)
                .hasMessageStartingWith("SNAPSHOT_UNORDERED:")
                .hasMessageContainingAll(
                        "public.events", "slot recover", "snapshot.mode=no_data", "snapshot.mode=initial");
        assertThatCode(task.with("snapshot.mode", "initial")::withoutOffset).doesNotThrowAnyException();
        if (slotExists) {
            assertThat(task.with("snapshot.mode", "no_data").withoutOffset()).isNotEqualTo(CREATES_SLOT);
        }
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # a row before the slot, after it, readable, refused
              false,                 false,    false,    false
              false,                 true,     true,     false
              false,                 true,     false,    false
              true,                  false,    true,     true
              true,                  true,     true,     true
              true,                  false,    false,    true
              true,                  true,     false,    true
            """)
    void theTaskStartsAtAnExistingSlotOnlyIfThatSkipsNoRow(
            boolean before, boolean after, boolean readable, boolean refused) throws SQLException {
        if (readable) {
            database.run("GRANT SELECT ON events TO outbox_cdc");
        }
        if (before) {
            insertCounted(1);
        }
        database.run(CREATE_SLOT);
        if (after) {
            insertCounted(2);
        }

        for (TaskStart task : List.of(atSlot(), atSlot().with("outbox.name", "outbox"))) {
            if (refused) {
                assertThatThrownBy(task::withoutOffset).hasMessageStartingWith("OFFSET_GAP:");
            } else {
                assertThat(task.withoutOffset()).isNotEqualTo(CREATES_SLOT);
            }
        }
    }

    /** A failover resets the statistics, but keeps what ANALYZE has found. */
    @Test
    void unreadableRowsAreNoticedAfterTheStatisticsWereReset() throws SQLException {
        insertCounted(1);
        database.run("ANALYZE events", "SELECT pg_stat_reset()", CREATE_SLOT);

        assertThatThrownBy(atSlot()::withoutOffset).hasMessageStartingWith("OFFSET_GAP:");
    }

    @Test
    void aBacklogThatIsTooLongToCountDoesNotStopATaskWithoutSelect() throws SQLException {
        database.run(
                CREATE_SLOT,
                "INSERT INTO events SELECT n, 'order', '7', '{}' FROM generate_series(1, 6000) n",
                "INSERT INTO events SELECT n, 'order', '7', '{}' FROM generate_series(6001, 12000) n",
                "INSERT INTO events SELECT n, 'order', '7', '{}' FROM generate_series(12001, 18000) n",
                "ANALYZE events");

        assertThat(atSlot().withoutOffset()).isNotEqualTo(CREATES_SLOT);
    }

    @Test
    void rowsThatThePublicationFiltersOutDoNotCount() throws SQLException {
        assumeTrue(version.isAtLeast(15), "Row filters need PostgreSQL 15");
        database.run(
                "GRANT SELECT ON events TO outbox_cdc",
                "ALTER PUBLICATION outbox SET TABLE events WHERE (id > 1)",
                CREATE_SLOT,
                INSERT);

        assertThat(atSlot().withoutOffset()).isNotEqualTo(CREATES_SLOT);
    }

    @Test
    void theStatementThatRowsWereDeliveredExcusesOneSlot() throws SQLException {
        database.run("GRANT SELECT ON events TO outbox_cdc", INSERT, CREATE_SLOT);
        TaskStart named = atSlot().with("outbox.name", "outbox");
        Throwable refusal = catchThrowable(named.with(DELIVERED, "true")::withoutOffset);
        assertThat(refusal).hasMessageStartingWith("OFFSET_GAP:");
        TaskStart stated = named.with(DELIVERED, refusal.getMessage().replaceFirst(".*delivered=(\\w+/\\w+).*", "$1"));
        assertThat(stated.withoutOffset()).isNotEqualTo(CREATES_SLOT);

        database.run("SELECT pg_drop_replication_slot(current_database())", INSERT.replace("1", "2"), CREATE_SLOT);

        assertThatThrownBy(stated::withoutOffset).hasMessageStartingWith("OFFSET_GAP:");
    }

    @Test
    void aShellReadsTheConnectorsNameInTheRemedyAsOneWord() throws Exception {
        String name = "shop's eu; echo x";
        database.run(INSERT);

        String remedy = catchThrowable(task().with("name", name)::withoutOffset)
                .getMessage()
                .replaceFirst(".*run: (outboxctl .*?)\\. With.*", "$1");

        assertThat(Shell.run("outboxctl() { printf '%s\\n' \"$@\"; }; " + remedy, Map.of())
                        .lines())
                .containsExactly("slot", "recover", "--connector", name);
    }

    @Test
    void theRowsOfOtherCapturedTablesDoNotCount() {
        TaskStart withoutPayload = task().with("table.include.list", "public.events,public.customers");
        TaskStart notRouted = task().with("table.include.list", "public.*")
                .with("transforms.outbox.table.include.list", "public.events");

        assertThat(withoutPayload.withoutOffset()).isEqualTo(CREATES_SLOT);
        assertThat(notRouted.withoutOffset()).isEqualTo(CREATES_SLOT);
    }

    /** The statistics count an insert a moment later. Until then, its page looks like one that a crash has left. */
    private void rollBack() throws SQLException {
        database.runAs("postgres", "BEGIN", INSERT, "ROLLBACK");
        await().atMost(SOON)
                .until(() -> database.one("SELECT pg_stat_get_tuples_inserted('events_0'::regclass)")
                        .equals("1"));
    }

    /** As a writer that follows Debezium's guides does. A vacuum then leaves nothing in the table's file. */
    private void writeAndDelete() throws SQLException {
        database.runAs("postgres", "BEGIN", INSERT, "DELETE FROM events", "COMMIT", "VACUUM events");
        await().atMost(SOON)
                .until(() -> database.one("SELECT pg_stat_get_tuples_deleted('events_0'::regclass)")
                        .equals("1"));
    }

    private void insertCounted(int id) throws SQLException {
        String count = "SELECT pg_stat_get_tuples_inserted('events_0'::regclass)";
        String before = database.one(count);
        database.runAs("postgres", INSERT.replace("1", Integer.toString(id)));
        await().atMost(SOON).until(() -> !database.one(count).equals(before));
    }

    private TaskStart atSlot() {
        return task().with("slot.name", database.name());
    }

    private TaskStart task() {
        return TaskStart.on(database).with("table.include.list", "public.events");
    }
}
