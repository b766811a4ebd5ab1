package io.outboxcdc.it.sql.recovery;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.operations.recovery.SlotBoundary;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.sql.Connection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

/** Each row is either left for a recovery's list or in the new slot, and never in both. */
@Tag("ci")
class SlotBoundaryIT extends EachPostgresVersion {

    private static final String WRITE =
            "INSERT INTO outbox (aggregate_type, aggregate_id, payload) VALUES ('order', '%s', '{}')";
    private static final String RETRY =
            "INSERT INTO outbox (id, aggregate_type, aggregate_id, payload) SELECT id, 'order', '%s', '{}' FROM outbox LIMIT 1";
    private static final String START_SLOT_HERE =
            "SELECT pg_replication_slot_advance('outbox', pg_current_wal_flush_lsn())";

    @ParameterizedTest
    @ValueSource(
            strings = {"bigserial", "char(40) DEFAULT md5(random()::text)", "bytea DEFAULT uuid_send(gen_random_uuid())"
            })
    void savepointsAndAsynchronousCommitsAreInTheSlotButAnUpdatedRowIsNot(String id) throws Exception {
        database.run(
                "CREATE TABLE outbox (id " + id + " PRIMARY KEY, aggregate_type text, aggregate_id text, payload text)",
                "CREATE TABLE other (id bigserial)",
                "CREATE PUBLICATION outbox FOR ALL TABLES",
                WRITE.formatted("before"),
                "SELECT pg_create_logical_replication_slot('outbox', 'pgoutput')",
                "UPDATE outbox SET payload = '[]'; INSERT INTO other DEFAULT VALUES",
                "INSERT INTO outbox (aggregate_id) SELECT 'bulk' FROM generate_series(1, 10001)",
                "BEGIN; SAVEPOINT nested; " + WRITE.formatted("nested") + "; COMMIT",
                "SET synchronous_commit = off",
                WRITE.formatted("asynchronous"));

        assertThat(rowsBeforeSlot(step -> {}, WRITE.formatted("late"))).containsExactly("before");
    }

    @Test
    void aRowStaysListedIfTheSlotHasOthersWithItsId() throws Exception {
        database.apply(SqlScripts.bundled().with("outbox.partition_by", "day"));
        database.run(
                "SET synchronous_commit = on",
                WRITE.formatted("before"),
                START_SLOT_HERE,
                RETRY.formatted("retried"),
                "BEGIN; SAVEPOINT nested; " + RETRY.formatted("nested") + "; COMMIT");

        assertThat(rowsBeforeSlot(step -> {}, RETRY.formatted("late"))).containsExactly("before");
        assertThat(database.insertsInSlot()).isEqualTo(3);
    }

    @Test
    void aCommitBeforeTheSlotIsAwaitedUntilItIsVisible() throws Exception {
        database = databases.create(
                version,
                Map.of("wal_level", "logical", "synchronous_commit", "local", "synchronous_standby_names", "absent"));
        database.apply(SqlScripts.bundled().with("outbox.partition_by", "day"));
        String waiting = " FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
        FutureTask<Boolean> writer = new FutureTask<>(() -> {
            database.runAs("postgres", "SET synchronous_commit = on", WRITE.formatted("invisible"));
            return true;
        });
        new Thread(writer).start();
        await().atMost(TestStacks.SOON)
                .until(() -> database.one("SELECT count(*)" + waiting).equals("1"));
        database.run(START_SLOT_HERE);

        List<String> listed = rowsBeforeSlot(
                step -> assertThatCode(() -> database.run("SELECT pg_cancel_backend(pid)" + waiting))
                        .doesNotThrowAnyException(),
                WRITE.formatted("late"));

        assertThat(listed).containsExactly("invisible");
        assertThat(writer.get()).isTrue();
    }

    private List<String> rowsBeforeSlot(Consumer<String> whenWaiting, String afterSnapshot) throws Exception {
        try (Connection connection = database.connect()) {
            List<MappedTable> tables = OutboxTables.of(Optional.empty()).selected(connection);
            ReplayQueue rows = ReplayQueue.ofSession(connection, tables, "candidate");
            SlotBoundary boundary = SlotBoundary.begin(connection, tables, whenWaiting);
            database.run(afterSnapshot);
            rows.select(order -> "true");
            boundary.removeRowsOfSlot(rows, database.address("postgres"), "outbox", "outbox");
            return Sql.texts(connection, "SELECT aggregate_id FROM candidate");
        }
    }
}
