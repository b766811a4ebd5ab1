package io.outboxcdc.operations.replay;

import io.outboxcdc.admin.catalog.CatalogTable.Column;
import io.outboxcdc.admin.deadletter.DeadLetterJournal;
import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.model.ColumnRole;
import io.outboxcdc.operations.table.MappedTable;
import io.outboxcdc.operations.table.ReplayCount;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The rows to replay, in a temporary table of the current transaction. A row's own columns are stored as one record
 * literal, so tables of any shape share one order and no column name can clash. Not thread-safe.
 */
public final class ReplayQueue {
    /** An event that the outbox no longer accepts, and the constraint that rejects it. */
    public record Refusal(String id, String reason) {}

    private static final String TABLE = "replay_queue";

    private static final String CREATE = """
            CREATE TEMPORARY TABLE replay_queue (target int, id text, ambiguous_id boolean, aggregate_type text, aggregate_id text,
                created_at timestamptz, committed timestamptz, written timestamptz, serial bigint, nth bigint, place tid,
                from_relid oid, commit_time timestamptz, replays int, data text, refusal text,
                turn bigint, first_place tid, first_xact xid, row_xact xid, row_key uuid, restored boolean) ON COMMIT DROP""";

    /** Loads the queued rows' values. It compares the id too, in case a physical position was reused since the row was selected. */
    private static final String LOAD = """
            UPDATE replay_queue SET data = event.data
            FROM (SELECT tableoid, ctid, %s, ROW(%s)::text FROM %s) AS event (relid, place, id, data)
            WHERE event.relid = replay_queue.from_relid AND event.place = replay_queue.place AND event.id IS NOT DISTINCT FROM replay_queue.id""";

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

    /**
     * Marks the rows of discarded events. It excludes a row written after the discard, which is a new attempt, and rows that
     * share an id, which a dead letter cannot tell apart.
     */
    private static final String MARK_DISCARDED = """
            UPDATE replay_queue SET refusal = 'DISCARDED' FROM %1$s AS letter
            WHERE letter.state = 'discarded' AND letter.event_id = replay_queue.id
                AND target = ? AND age(letter.xmin) BETWEEN 0 AND age(row_xact)
                AND replay_queue.id NOT IN (SELECT id FROM (%2$s) AS every_row GROUP BY id HAVING count(*) > 1)""";

    private final Connection connection;
    private final List<MappedTable> outboxes;
    private final List<EventTable> sources;
    private final QueuePositions positions;
    private final List<RowWriter> writers = new ArrayList<>();

    /** Creates an empty queue, once per transaction. */
    public ReplayQueue(Connection connection, List<MappedTable> outboxes) throws SQLException {
        this.connection = connection;
        this.outboxes = outboxes;
        this.sources = EventTable.all(connection, outboxes);
        this.positions = new QueuePositions(connection, outboxes, TABLE);
        // Fail rather than skip the rows that a policy hides.
        Sql.execute(connection, "SET LOCAL row_security = off");
        Sql.execute(connection, CREATE);
    }

    /** Adds the rows that match each table's condition, without their payloads. */
    public void select(Function<RowOrder, String> condition) throws SQLException {
        select(condition, table -> "NULL");
    }

    /** Like {@link #select(Function)}, with an SQL expression for the column {@code refusal}: the reason to skip a row, or NULL. */
    void select(Function<RowOrder, String> condition, Function<MappedTable, String> refusal) throws SQLException {

        boolean idsMayClash = MappedTable.idsMayClash(outboxes);
        for (EventTable source : sources) {
            MappedTable outbox = source.outbox();
            RowOrder order = positions.order(outbox, source.reduced());
            Sql.execute(
                    connection,
                    ("INSERT INTO replay_queue (target, id, ambiguous_id, aggregate_type, aggregate_id, created_at, %s, from_relid, replays, refusal)"
                                    + " SELECT %s, %s, %s, %s, %s, %s, %s, tableoid, %s, %s FROM %s AS event WHERE %s")
                            .formatted(
                                    RowOrder.VALUES,
                                    outboxes.indexOf(outbox),
                                    outbox.idText(),
                                    idsMayClash && !outbox.hasUuids(),
                                    outbox.text(ColumnRole.AGGREGATE_TYPE),
                                    outbox.text(ColumnRole.KEY),
                                    source.newCreatedAt(),
                                    order.values(),
                                    ReplayCount.of(outbox),
                                    refusal.apply(outbox),
                                    source.name(),
                                    condition.apply(order)));
        }
        positions.restore();
    }

    /** Records the positions of the queued rows. Commit this before moving them, since a failed move damages them. */
    public void savePositions() throws SQLException {
        positions.save();
    }

    /** Marks the rows that meet a condition, for {@link Skipped#remove}. */
    public void skipIf(Skipped.Reason reason, String condition) throws SQLException {
        Sql.execute(connection, "UPDATE replay_queue SET refusal = ? WHERE " + condition, reason.name());
    }

    /** Sets {@code refusal} for the events whose dead letters an operator has discarded. */
    public void markDiscarded() throws SQLException {
        for (MappedTable outbox : outboxes) {
            DeadLetterJournal journal = DeadLetterJournal.of(connection, outbox.id());
            if (journal.exists()) {
                Sql.execute(
                        connection,
                        MARK_DISCARDED.formatted(
                                journal.table().sql(),
                                idsAmong("SELECT event_id FROM "
                                        + journal.table().sql() + " WHERE state = 'discarded'")),
                        outboxes.indexOf(outbox));
            }
        }
    }

    /** A query for those ids of {@code query} that have an outbox row, queued or not. */
    public String idsAmong(String query) {
        return ids(outbox -> outbox.idAmong(query));
    }

    /** A query for the ids of the rows that match each table's condition, queued or not. */
    public String ids(Function<MappedTable, String> condition) {
        return sources.stream()
                .map(source -> "SELECT " + source.outbox().idText() + " AS id FROM " + source.name() + " WHERE "
                        + condition.apply(source.outbox()))
                .collect(Collectors.joining(" UNION ALL "));
    }

    /** Loads the queued rows, and removes and returns those that today's constraints reject. Changes no outbox. */
    public List<Refusal> load(Optional<ReplayMarker> marker) throws SQLException {
        return loadReplacing(outbox -> marker.map(
                        mark -> Map.of(outbox.column(ColumnRole.HEADERS).name(), mark.addedTo(outbox)))
                .orElse(Map.of()));
    }

    /** Like {@link #load}, with SQL expressions in place of some {@linkplain #settableColumns columns}. */
    public List<Refusal> loadReplacing(Function<MappedTable, Map<String, String>> replacements) throws SQLException {
        analyze();
        for (EventTable source : sources) {
            if (!source.detached()
                    || Sql.isTrue(
                            connection,
                            "SELECT EXISTS (SELECT FROM replay_queue WHERE from_relid = ?::regclass)",
                            source.name())) {
                MappedTable outbox = source.outbox();
                Map<String, String> values = source.values(connection);
                replacements.apply(outbox).forEach(values::replace);
                Sql.execute(
                        connection, LOAD.formatted(outbox.idText(), String.join(", ", values.values()), source.name()));
            }
        }
        Sql.execute(connection, "DELETE FROM replay_queue WHERE data IS NULL");
        while (writers.size() < outboxes.size()) {
            RowWriter writer = new RowWriter(
                    outboxes.get(writers.size()), writers.size(), TABLE, positions.origins(writers.size()));
            writer.prepare(connection);
            writers.add(writer);
        }
        for (RowWriter writer : writers) {
            writer.markRejected(connection);
        }
        return Sql.list(
                connection,
                "WITH refused AS (DELETE FROM replay_queue WHERE refusal IS NOT NULL RETURNING id, refusal) SELECT * FROM refused ORDER BY id",
                row -> new Refusal(String.valueOf(row.getString(1)), row.getString(2)));
    }

    /** Deletes the loaded rows and reinserts them in their order. */
    public void move() throws SQLException {
        for (EventTable source : sources) {
            delete(source.name());
        }
        Sql.execute(connection, KEEP_TIMES_IN_ORDER);
        Sql.execute(connection, KEEP_KEYS_APART);
        RowWriter.write(connection, TABLE, writers);
    }

    private void delete(String table) throws SQLException {
        Sql.execute(
                connection,
                "DO " + Sql.literal(DELETE_IN_ORDER.formatted(Sql.literal(table), RowOrder.COLUMNS, table)));
        Sql.execute(connection, DELETE.formatted(table));
        if (Sql.isTrue(connection, ANY_LEFT.formatted(table))) {
            throw new SQLException("a trigger or rule on " + table + " skipped the deletion of a row to replay");
        }
    }

    /** Empties the queue for another round in the same transaction. */
    public void clear() throws SQLException {
        Sql.execute(connection, "TRUNCATE replay_queue");
    }

    public long size() throws SQLException {
        return count("true");
    }

    /** The table's name, which also names its row type, for queries that join the queue. */
    public String table() {
        return TABLE;
    }

    /** Adds the rows of a query, which may be preceded by a column list. */
    public void insert(String query) throws SQLException {
        Sql.execute(connection, "INSERT INTO replay_queue " + query);
    }

    public long count(String condition) throws SQLException {
        return Sql.number(connection, "SELECT count(*) FROM replay_queue WHERE " + condition);
    }

    public void removeIf(String condition) throws SQLException {
        Sql.execute(connection, "DELETE FROM replay_queue WHERE " + condition);
    }

    /**
     * Updates the queue's statistics, because autovacuum ignores temporary tables, and writers may be waiting for a query on this
     * one.
     */
    public void analyze() throws SQLException {
        Sql.execute(connection, "ANALYZE replay_queue");
    }

    public static List<String> settableColumns(MappedTable outbox) {
        return EventTable.preserved(outbox).stream()
                .filter(column -> !EventTable.isCreatedAt(column))
                .map(Column::name)
                .toList();
    }

    /** The default expression of each column, in the order of the record in {@code data}. */
    public Map<String, String> defaults(MappedTable outbox) throws SQLException {
        Map<String, String> defaults = new LinkedHashMap<>();
        for (Column column : EventTable.preserved(outbox)) {
            defaults.put(
                    column.name(),
                    Sql.texts(connection, EventTable.DEFAULT, outbox.id().sql(), column.name()).stream()
                            .findFirst()
                            .orElse("NULL"));
        }
        return defaults;
    }
}
