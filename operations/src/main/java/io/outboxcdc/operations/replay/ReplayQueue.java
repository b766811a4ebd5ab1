package io.outboxcdc.operations.replay;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.ReplayCount;
import io.outboxcdc.pipeline.deadletter.DeadLetterJournal;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.postgres.Sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;

/**
 * The outbox rows to replay, in a temporary table. The caller adds rows with {@link #select} or {@link #insert}, and removes those
 * that it skips. To reinsert the rest, it calls {@link #load} and then {@link #move} in the same transaction.
 *
 * <p>A row's own columns are stored as one record literal, so tables of any shape share one order and no column name can clash.
 * Only the thread that uses the connection calls it.
 */
public final class ReplayQueue {
    /** An event that the outbox no longer accepts, and the constraint that rejects it. */
    public record Refusal(String id, String reason) {}

    /** The name of every queue that can be moved. */
    static final String TABLE = "replay_queue";

    private static final String CREATE = """
            CREATE TEMPORARY TABLE %s (
                target int,              -- the index of the outbox
                id text,                 -- as in the id header
                ambiguous_id boolean,    -- another outbox can have the same id
                aggregate_type text,
                aggregate_id text,
                replays int,             -- see ReplayCount
                -- The stored row.
                from_relid oid,          -- its table or partition
                place tid,
                row_xact xid,
                row_time timestamptz,    -- its creation time
                commit_time timestamptz, -- NULL if the server does not know it
                row_key uuid,            -- its key in RowOrigins
                -- The original position of the event. These columns only sort the rows: see RowOrder.
                turn bigint, committed timestamptz, written timestamptz, serial bigint, nth bigint, first_place tid, first_xact xid,
                restored boolean,        -- that position comes from RowOrigins
                -- The row to insert.
                created_at timestamptz,
                data text,               -- the record literal, NULL until it is loaded
                refusal text             -- why it is left out: a Skipped.Reason, or the error of a constraint
            )""";

    private static final String SELECT = """
            INSERT INTO %s (target, id, ambiguous_id, aggregate_type, aggregate_id, created_at, replays, refusal, row_key, from_relid, %s)
            %s""";

    /** Loads the queued rows' values. It compares the id too, in case a physical position was reused since the row was selected. */
    private static final String LOAD = """
            UPDATE %s AS queued SET data = event.data
            FROM (SELECT tableoid, ctid, %s, ROW(%s)::text FROM %s) AS event (relid, place, id, data)
            WHERE event.relid = queued.from_relid AND event.place = queued.place AND queued.id IS NOT DISTINCT FROM event.id""";

    /**
     * Marks the rows of discarded events. It excludes a row whose transaction is younger than the discard's, which is a new
     * attempt, and rows that share an id, which a dead letter cannot tell apart.
     */
    private static final String MARK_DISCARDED = """
            UPDATE %s AS queued SET refusal = 'DISCARDED' FROM %s AS letter
            WHERE letter.state = 'discarded' AND letter.event_id = queued.id
                AND target = ? AND age(letter.xmin) BETWEEN 0 AND age(row_xact)
                AND queued.id NOT IN (SELECT id FROM (%s) AS every_row GROUP BY id HAVING count(*) > 1)""";

    private final Connection connection;
    private final String name;
    private final List<MappedTable> outboxes;
    private final List<EventTable> sources;
    private final QueuePositions positions;
    private final boolean savesPositions;

    /** One for each outbox. The first {@link #load} creates them. */
    private final List<RowWriter> writers = new ArrayList<>();

    /** Creates an empty queue, which the commit drops. A transaction can have only one. */
    public ReplayQueue(Connection connection, List<MappedTable> outboxes) throws SQLException {
        this(connection, outboxes, TABLE, true);
        createUntilCommit();
    }

    private ReplayQueue(Connection connection, List<MappedTable> outboxes, String name, boolean savesPositions)
            throws SQLException {
        this.connection = connection;
        this.name = name;
        this.outboxes = outboxes;
        this.sources = EventTable.all(connection, outboxes);
        this.positions = new QueuePositions(connection, outboxes, name);
        this.savesPositions = savesPositions;
    }

    /** Like the constructor, for a caller that never calls {@link #savePositions}. Such a queue selects faster. */
    public static ReplayQueue withoutSaving(Connection connection, List<MappedTable> outboxes) throws SQLException {
        ReplayQueue queue = new ReplayQueue(connection, outboxes, TABLE, false);
        queue.createUntilCommit();
        return queue;
    }

    /** Creates or replaces a queue that outlasts the transaction. Its rows can be selected and ordered, but not reinserted. */
    public static ReplayQueue ofSession(Connection connection, List<MappedTable> outboxes, String name)
            throws SQLException {
        Sql.execute(connection, "DROP TABLE IF EXISTS pg_temp." + name + "; " + CREATE.formatted(name));
        return new ReplayQueue(connection, outboxes, name, false);
    }

    private void createUntilCommit() throws SQLException {
        // Fail rather than skip the rows that a policy hides.
        Sql.execute(connection, "SET LOCAL row_security = off");
        Sql.execute(connection, CREATE.formatted(name) + " ON COMMIT DROP");
    }

    /** Adds the rows that match each table's condition, without their payloads. */
    public void select(Function<RowOrder, String> condition) throws SQLException {
        select(condition, table -> "NULL");
    }

    /** Like {@link #select(Function)}, with an SQL expression for the column {@code refusal}: the reason to skip a row, or NULL. */
    void select(Function<RowOrder, String> condition, Function<MappedTable, String> refusal) throws SQLException {
        add(condition, refusal);
        positions.order();
    }

    /** Like {@link #select(Function)}, but leaves the costly correction of the times to the next call of that method. */
    public void addUnordered(Function<RowOrder, String> condition) throws SQLException {
        add(condition, table -> "NULL");
    }

    private void add(Function<RowOrder, String> condition, Function<MappedTable, String> refusal) throws SQLException {
        List<String> queries = new ArrayList<>();
        for (EventTable source : sources) {
            MappedTable outbox = source.outbox();
            RowOrder order = positions.order(outbox, source.reduced());
            String values = String.join(
                    ", ",
                    outboxes.indexOf(outbox) + " AS target",
                    outbox.idText() + " AS id",
                    (MappedTable.idsMayClash(outboxes) && !outbox.hasUuids()) + " AS ambiguous_id",
                    outbox.text(ColumnRole.AGGREGATE_TYPE) + " AS aggregate_type",
                    outbox.text(ColumnRole.KEY) + " AS aggregate_id",
                    "(" + source.newCreatedAt() + ")::timestamptz AS created_at",
                    ReplayCount.of(outbox) + " AS replays",
                    refusal.apply(outbox) + " AS refusal",
                    (savesPositions ? order.key() : order.keyIfRepaired()) + " AS row_key",
                    "tableoid AS from_relid",
                    order.values(positions.insertOrder(outbox)));
            queries.add("SELECT %s FROM %s AS event WHERE %s".formatted(values, source.name(), condition.apply(order)));
        }
        // One statement reads all tables in one snapshot.
        Sql.execute(connection, SELECT.formatted(name, RowOrder.VALUES, String.join(" UNION ALL ", queries)));
        positions.restore();
    }

    /** What orders the queued rows, for each outbox in which an aggregate's order depends on rows without a commit timestamp. */
    public List<InsertOrder> ordersWithoutCommitTime() throws SQLException {
        return positions.ordersWithoutCommitTime();
    }

    /**
     * Records the rows' original positions in {@link RowOrigins}, since even a rolled-back move damages them. The caller commits
     * this, which drops the queue, and then moves the rows with a new queue.
     */
    public void savePositions() throws SQLException {
        positions.save();
    }

    /** Sets {@code refusal} for the events whose dead letters an operator has discarded. */
    public void markDiscarded() throws SQLException {
        for (MappedTable outbox : outboxes) {
            DeadLetterJournal journal = DeadLetterJournal.of(connection, outbox.id());
            if (journal.exists()) {
                String letters = journal.table().sql();
                String rowIds = idsAmong("SELECT event_id FROM " + letters + " WHERE state = 'discarded'");
                Sql.execute(connection, MARK_DISCARDED.formatted(name, letters, rowIds), outboxes.indexOf(outbox));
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

    /**
     * Loads the rows' values, and changes no outbox. It removes and returns the rows that today's constraints reject. Rows that
     * were updated or deleted since their selection are removed too, but not returned.
     */
    public List<Refusal> load() throws SQLException {
        return loadReplacing(outbox -> Map.of());
    }

    /** Like {@link #load}, with SQL expressions in place of some {@linkplain EventTable#settableColumns columns}. */
    public List<Refusal> loadReplacing(Function<MappedTable, Map<String, String>> replacements) throws SQLException {
        analyze();
        for (EventTable source : sources) {
            // A detached partition may have outdated columns, which must fail only a replay of its own rows.
            if (!source.detached() || hasRowsOf(source)) {
                MappedTable outbox = source.outbox();
                Map<String, String> values = source.values(connection);
                replacements.apply(outbox).forEach(values::replace);
                String record = String.join(", ", values.values());
                Sql.execute(connection, LOAD.formatted(name, outbox.idText(), record, source.name()));
            }
        }
        removeIf("data IS NULL");
        return removeRejected();
    }

    private boolean hasRowsOf(EventTable source) throws SQLException {
        return Sql.isTrue(
                connection, "EXISTS (SELECT FROM " + name + " WHERE from_relid = ?::regclass)", source.name());
    }

    private List<Refusal> removeRejected() throws SQLException {
        if (writers.isEmpty()) {
            for (int target = 0; target < outboxes.size(); target++) {
                RowWriter writer = new RowWriter(outboxes.get(target), target, name, positions.origins(target));
                writer.prepare(connection);
                writers.add(writer);
            }
        }
        for (RowWriter writer : writers) {
            writer.markRejected(connection);
        }
        return Sql.list(
                connection,
                "WITH refused AS (DELETE FROM " + name
                        + " WHERE refusal IS NOT NULL RETURNING id, refusal) SELECT * FROM refused ORDER BY id",
                row -> new Refusal(String.valueOf(row.getString(1)), row.getString(2)));
    }

    /** Deletes the rows from their outboxes, and reinserts them in their order. Call {@link #load} first. */
    public void move() throws SQLException {
        move(count -> {});
    }

    /** Like {@link #move()}. {@code progress} takes the number of rows reinserted so far. */
    public void move(LongConsumer progress) throws SQLException {
        new RowMover(connection, sources, writers).move(progress);
    }

    /** Empties the queue for another round in the same transaction. */
    public void clear() throws SQLException {
        Sql.execute(connection, "TRUNCATE " + name);
    }

    public long size() throws SQLException {
        return Sql.number(connection, "SELECT count(*) FROM " + name);
    }

    /** The table's name, which also names its row type, for queries that join the queue. */
    public String table() {
        return name;
    }

    /** Adds the rows of a query, which may be preceded by a column list. */
    public void insert(String query) throws SQLException {
        Sql.execute(connection, "INSERT INTO " + name + " " + query);
    }

    public void removeIf(String condition) throws SQLException {
        Sql.execute(connection, "DELETE FROM " + name + " WHERE " + condition);
    }

    /**
     * Updates the queue's statistics, because autovacuum ignores temporary tables, and writers may be waiting for a query on this
     * one.
     */
    public void analyze() throws SQLException {
        Sql.execute(connection, "ANALYZE " + name);
    }
}
