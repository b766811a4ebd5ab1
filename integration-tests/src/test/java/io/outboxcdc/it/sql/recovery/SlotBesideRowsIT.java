package io.outboxcdc.it.sql.recovery;

import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.sql.SQLException;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static io.outboxcdc.it.sql.recovery.TaskStart.CREATES_SLOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** A task without an offset creates or reads the slot of an own table only if that skips no event. */
@Tag("ci")
class SlotBesideRowsIT extends EachPostgresVersion {

    private static final String INSERT = "INSERT INTO events VALUES (1, 'order', '7', '{}')";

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
        TaskStart task = task().with("slot.name", database.name()).without("snapshot.mode");
        if (slotExists) {
            database.run("SELECT pg_create_logical_replication_slot(current_database(), 'pgoutput')");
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
            # a row before the slot, after it, readable, stated as delivered, refused
              false,                 false,    false,    false,               false
              false,                 true,     true,     false,               false
              false,                 true,     false,    false,               true
              true,                  false,    true,     false,               true
              true,                  true,     true,     false,               true
              true,                  true,     true,     true,                false
            """)
    void aNamedOutboxStartsAtAnExistingSlotOnlyIfThatSkipsNoRow(
            boolean before, boolean after, boolean readable, boolean delivered, boolean refused) throws SQLException {
        if (readable) {
            database.run("GRANT SELECT ON events TO outbox_cdc");
        }
        if (before) {
            database.run(INSERT);
        }
        database.run("SELECT pg_create_logical_replication_slot(current_database(), 'pgoutput')");
        if (after) {
            database.run(INSERT.replace("1", "2"));
        }
        TaskStart task = task().with("slot.name", database.name())
                .with("outbox.name", "outbox")
                .with("existing.rows.delivered", Boolean.toString(delivered));

        if (refused) {
            assertThatThrownBy(task::withoutOffset).hasMessageStartingWith("OFFSET_GAP:");
        } else {
            assertThat(task.withoutOffset()).isNotEqualTo(CREATES_SLOT);
        }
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

    private TaskStart task() {
        return TaskStart.on(database).with("table.include.list", "public.events");
    }
}
