package io.outboxcdc.operations.replay;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.pipeline.postgres.Sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.function.LongConsumer;

/** Deletes and reinserts the loaded rows of the transaction's {@link ReplayQueue}. */
record RowMover(Connection connection, List<EventTable> sources, List<RowWriter> writers) {
    private static final int BATCH = 10_000;

    /**
     * Raises each row's {@code created_at} to that of the earlier events of its aggregate. Replayed rows share one commit, so a
     * later replay orders them by this column. Future times are not propagated, because retention would keep every row that has
     * one.
     */
    private static final String KEEP_TIMES_IN_ORDER = """
            UPDATE replay_queue SET created_at = earlier.latest
            FROM (SELECT ctid AS at, max(created_at) FILTER (WHERE created_at <= statement_timestamp())
                    OVER (PARTITION BY aggregate_type, aggregate_id ORDER BY %s) AS latest FROM replay_queue) AS earlier
            WHERE replay_queue.ctid = earlier.at AND replay_queue.created_at < earlier.latest""".formatted(RowOrder.COLUMNS);

    /**
     * Makes the primary keys distinct. A partitioned outbox accepts an id twice, but not with the same time. Later rows shift
     * along and keep their order.
     */
    private static final String KEEP_KEYS_APART = """
            UPDATE replay_queue SET created_at = replay_queue.created_at + moved.steps * interval '1 microsecond'
            FROM (SELECT at, count(*) FILTER (WHERE repeats) OVER (PARTITION BY created_at ORDER BY %1$s) AS steps
                FROM (SELECT ctid AS at, created_at, %1$s,
                    row_number() OVER (PARTITION BY target, id, created_at ORDER BY %1$s) > 1 AS repeats FROM replay_queue) AS event) AS moved
            WHERE replay_queue.ctid = moved.at AND moved.steps > 0""".formatted(RowOrder.COLUMNS);

    private static final String SHARED_ID = "EXISTS (SELECT FROM replay_queue GROUP BY target, id HAVING count(*) > 1)";

    /** Deletes the original rows. If they stayed, the next repair would take their copies for a writer's retries. */
    private static final String DELETE =
            "DELETE FROM %s AS event USING replay_queue WHERE event.tableoid = replay_queue.from_relid AND event.ctid = replay_queue.place";

    /**
     * Deletes the queued rows in order, with one statement each. Even a rolled-back deletion overwrites a row's command number
     * ({@code cmin}), which orders rows with equal times. Rows of partitions are left to {@link #DELETE}, because each statement
     * would visit every partition.
     */
    private static final String DELETE_IN_ORDER = """
            <<replay>> DECLARE
                queued tid;
            BEGIN
                FOR queued IN SELECT place FROM replay_queue WHERE from_relid = %s::regclass ORDER BY %s LOOP
                    DELETE FROM ONLY %s AS event WHERE event.ctid = replay.queued;
                END LOOP;
            END""";

    private static final String ANY_LEFT =
            "SELECT count(*) > 0 FROM %s AS event JOIN replay_queue ON event.tableoid = replay_queue.from_relid AND event.ctid = replay_queue.place";

    /** The physical positions in the queue of each batch's rows. */
    private static final String CREATE_BATCHES = """
            CREATE TEMPORARY TABLE move_batch AS
            SELECT (n - 1) / %s AS number, array_agg(at) AS members
            FROM (SELECT ctid AS at, row_number() OVER (ORDER BY %s) AS n FROM replay_queue) AS queued GROUP BY 1""".formatted(BATCH, RowOrder.COLUMNS);

    private static final String OF_BATCH =
            "(SELECT * FROM replay_queue WHERE ctid = ANY ((SELECT members FROM move_batch WHERE number = %s)::tid[]))";

    /** Whether {@code created_at} alone orders each aggregate's rows, so that they need no command numbers. */
    private static final String ORDERED_BY_TIME = """
            NOT EXISTS (SELECT FROM %s AS queued GROUP BY aggregate_type, aggregate_id, created_at
                HAVING count(*) > 1 OR count(id) = 0 OR created_at IS NULL OR created_at > statement_timestamp())""";

    void move(LongConsumer progress) throws SQLException {
        boolean inOrder = !isOrderedByTime(ReplayQueue.TABLE);
        // The rows return, so the outbox must not record a deletion.
        Sql.execute(connection, "SET LOCAL outbox_script.own_deletion = on");
        for (EventTable source : sources) {
            delete(source.name(), inOrder);
        }
        Sql.execute(connection, KEEP_TIMES_IN_ORDER);
        if (Sql.isTrue(connection, SHARED_ID)) {
            Sql.execute(connection, KEEP_KEYS_APART);
        }
        long total = Sql.number(connection, "SELECT count(*) FROM replay_queue");
        if (total <= BATCH) {
            insert(ReplayQueue.TABLE);
            return;
        }
        Sql.execute(connection, CREATE_BATCHES);
        for (long done = 0; done < total; done += BATCH) {
            progress.accept(done);
            insert(OF_BATCH.formatted(done / BATCH));
        }
        Sql.execute(connection, "DROP TABLE pg_temp.move_batch");
    }

    private void insert(String rows) throws SQLException {
        MappedTable outbox = writers.get(0).outbox();
        // A trigger can skip or change a row, which only a statement for that row shows.
        if (writers.size() == 1
                && outbox.timeColumn().filter(EventTable::isCreatedAt).isPresent()
                && isOrderedByTime(rows)
                && SideEffects.read(connection, List.of(outbox)).hooks().isEmpty()) {
            writers.get(0).writeAtOnce(connection, rows);
        } else {
            RowWriter.writeEach(connection, rows, writers);
        }
    }

    private void delete(String table, boolean inOrder) throws SQLException {
        if (inOrder) {
            Sql.execute(
                    connection,
                    "DO " + Sql.literal(DELETE_IN_ORDER.formatted(Sql.literal(table), RowOrder.COLUMNS, table)));
        }
        Sql.execute(connection, DELETE.formatted(table));
        if (Sql.isTrue(connection, ANY_LEFT.formatted(table))) {
            throw new SQLException("a trigger or rule on " + table + " skipped the deletion of a row to replay");
        }
    }

    private boolean isOrderedByTime(String rows) throws SQLException {
        return Sql.isTrue(connection, ORDERED_BY_TIME.formatted(rows));
    }
}
