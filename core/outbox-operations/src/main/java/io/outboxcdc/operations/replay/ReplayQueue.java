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
import java.util.function.LongConsumer;
import java.util.stream.Collectors;

/**
 * The rows to replay, in a temporary table. A row's own columns are stored as one record
 * literal, so tables of any shape share one order and no column name can clash. Not thread-safe.
 */
public final class ReplayQueue {
    /** An event that the outbox no longer accepts, and the constraint that rejects it. */
    public record Refusal(String id, String reason) {}

    /** The queue of the current transaction. */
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
                -- The original position of the event: see RowOrder.
                turn bigint, committed timestamptz, written timestamptz, serial bigint, nth bigint, first_place tid, first_xact xid,
                restored boolean,        -- that position comes from RowOrigins
                -- The row to insert.
                created_at timestamptz,
                data text,
                refusal text             -- why it is skipped
            )""";

    private static final String SELECT = """
            INSERT INTO %s (target, id, ambiguous_id, aggregate_type, aggregate_id, created_at, replays, refusal, row_key, from_relid, %s)
            %s""";

    /** Loads the queued rows' values. It compares the id too, in case a physical position was reused since the row was selected. */
    private static final String LOAD = """
            UPDATE replay_queue SET data = event.data
            FROM (SELECT tableoid, ctid, %s, ROW(%s)::text FROM %s) AS event (relid, place, id, data)
            WHERE event.relid = replay_queue.from_relid AND event.place = replay_queue.place AND event.id IS NOT DISTINCT FROM replay_queue.id""";

    /**
     * Marks the rows of discarded events. It excludes a row written after the discard, which is a new attempt, and rows that
     * share an id, which a dead letter cannot tell apart.
     */
    private static final String MARK_DISCARDED = """
            UPDATE %3$s AS queued SET refusal = 'DISCARDED' FROM %1$s AS letter
            WHERE letter.state = 'discarded' AND letter.event_id = queued.id
                AND target = ? AND age(letter.xmin) BETWEEN 0 AND age(row_xact)
                AND queued.id NOT IN (SELECT id FROM (%2$s) AS every_row GROUP BY id HAVING count(*) > 1)""";

    private final Connection connection;
    private final String name;
    private final List<MappedTable> outboxes;
    private final List<EventTable> sources;
    private final QueuePositions positions;
    private final List<RowWriter> writers = new ArrayList<>();
    private boolean savesPositions = true;

    /** Creates an empty queue, once per transaction. */
    public ReplayQueue(Connection connection, List<MappedTable> outboxes) throws SQLException {
        this(connection, outboxes, TABLE);
        // Fail rather than skip the rows that a policy hides.
        Sql.execute(connection, "SET LOCAL row_security = off");
        Sql.execute(connection, CREATE.formatted(name) + " ON COMMIT DROP");
    }

    private ReplayQueue(Connection connection, List<MappedTable> outboxes, String name) throws SQLException {
        this.connection = connection;
        this.name = name;
        this.outboxes = outboxes;
        this.sources = EventTable.all(connection, outboxes);
        this.positions = new QueuePositions(connection, outboxes, name);
    }

    /** Creates or replaces a queue that outlasts the transaction. Its rows can be selected and ordered, but not loaded or moved. */
    public static ReplayQueue ofSession(Connection connection, List<MappedTable> outboxes, String name)
            throws SQLException {
        Sql.execute(connection, "DROP TABLE IF EXISTS pg_temp." + name + "; " + CREATE.formatted(name));
        return new ReplayQueue(connection, outboxes, name).withoutSaving();
    }

    /** Selects faster from now on, for a caller that never calls {@link #savePositions}. */
    public ReplayQueue withoutSaving() {
        savesPositions = false;
        return this;
    }

    /** Adds the rows that match each table's condition, without their payloads. */
    public void select(Function<RowOrder, String> condition) throws SQLException {
        select(condition, table -> "NULL");
    }

    /** Like {@link #select(Function)}, with an SQL expression for the column {@code refusal}: the reason to skip a row, or NULL. */
    void select(Function<RowOrder, String> condition, Function<MappedTable, String> refusal) throws SQLException {

        boolean idsMayClash = MappedTable.idsMayClash(outboxes);
        List<String> queries = new ArrayList<>();
        for (EventTable source : sources) {
            MappedTable outbox = source.outbox();
            RowOrder order = positions.order(outbox, source.reduced());
            queries.add(
                    "SELECT %s, %s, %s, %s, %s, (%s)::timestamptz, %s, %s, %s, tableoid, %s FROM %s AS event WHERE %s"
                            .formatted(
                                    outboxes.indexOf(outbox),
                                    outbox.idText(),
                                    idsMayClash && !outbox.hasUuids(),
                                    outbox.text(ColumnRole.AGGREGATE_TYPE),
                                    outbox.text(ColumnRole.KEY),
                                    source.newCreatedAt(),
                                    ReplayCount.of(outbox),
                                    refusal.apply(outbox),
                                    savesPositions ? order.key() : order.keyIfRepaired(),
                                    order.values(positions.insertOrder(outbox)),
                                    source.name(),
                                    condition.apply(order)));
        }
        // One statement reads all tables in one snapshot.
        Sql.execute(connection, SELECT.formatted(name, RowOrder.VALUES, String.join(" UNION ALL ", queries)));
        positions.restore();
    }

    /** What orders the queued rows that have no commit timestamp, for each outbox that has such rows. */
    public List<InsertOrder> ordersWithoutCommitTime() throws SQLException {
        return positions.ordersWithoutCommitTime();
    }

    /** Records the positions of the queued rows. Commit this before moving them, since a failed move damages them. */
    public void savePositions() throws SQLException {
        positions.save();
    }

    /** Marks the rows that meet a condition, for {@link Skipped#remove}. */
    public void skipIf(Skipped.Reason reason, String condition) throws SQLException {
        Sql.execute(connection, "UPDATE " + name + " SET refusal = ? WHERE " + condition, reason.name());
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
                                        + journal.table().sql() + " WHERE state = 'discarded'"),
                                name),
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
        return count("true");
    }

    /** The table's name, which also names its row type, for queries that join the queue. */
    public String table() {
        return name;
    }

    /** Adds the rows of a query, which may be preceded by a column list. */
    public void insert(String query) throws SQLException {
        Sql.execute(connection, "INSERT INTO " + name + " " + query);
    }

    public long count(String condition) throws SQLException {
        return Sql.number(connection, "SELECT count(*) FROM " + name + " WHERE " + condition);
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
