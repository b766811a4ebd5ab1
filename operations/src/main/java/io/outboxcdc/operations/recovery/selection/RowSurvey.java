package io.outboxcdc.operations.recovery.selection;

import io.outboxcdc.delivery.checkpoint.VerifiedHistory;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.ReplayCount;
import io.outboxcdc.delivery.table.Transactions;
import io.outboxcdc.operations.replay.EventTable;
import io.outboxcdc.operations.replay.RowOrder;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.internal.task.PassedTransactions;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The ids and times of outbox rows in a temporary table, so that a recovery need not scan the outbox at each step. Not thread-safe. */
final class RowSurvey {

    private interface Step {
        void run(List<EventTable> sources) throws SQLException;
    }

    /**
     * The table's name, for queries. Rows whose column {@code own} is false are listed only because they may share an id with a
     * selected row.
     */
    static final String TABLE = "pg_temp.surveyed";

    /** A query for the ids that {@link #addNewRows} has found. */
    static final String NEW_IDS = "SELECT id FROM pg_temp.new_ids";

    private static final String CREATE = """
            DROP TABLE IF EXISTS pg_temp.surveyed, pg_temp.surveyed_type;
            CREATE TEMPORARY TABLE surveyed_type (target int, aggregate_type text);
            CREATE TEMPORARY TABLE surveyed (
                written timestamptz,   -- the creation time of the row
                committed timestamptz, -- NULL if the server does not know it
                xact xid,
                target int,            -- the index of the outbox
                replays int,           -- see ReplayCount
                own boolean,
                id text, aggregate_type text, aggregate_id text)""";

    /**
     * Stores the ids in an analyzed table. With statistics, the planner looks a few ids up in the index instead of scanning the
     * outbox.
     */
    private static final String CREATE_ADDED = """
            DROP TABLE IF EXISTS pg_temp.added_ids;
            CREATE TEMPORARY TABLE added_ids (id) AS %s;
            ANALYZE pg_temp.added_ids""";

    private static final String CREATE_NEW = """
            DROP TABLE IF EXISTS pg_temp.new_ids;
            CREATE TEMPORARY TABLE new_ids AS SELECT id FROM surveyed WHERE %s;
            ANALYZE pg_temp.new_ids""";

    private static final String INSERT = """
            WITH added AS (INSERT INTO pg_temp.surveyed %s RETURNING target, aggregate_type)
            INSERT INTO pg_temp.surveyed_type SELECT DISTINCT * FROM added""";

    private static final String ADDED = "SELECT id FROM pg_temp.added_ids";

    private static final String UNIQUE_ID = """
            EXISTS (SELECT FROM pg_index JOIN pg_attribute ON attrelid = indrelid AND attnum = indkey[0]
                WHERE indrelid = ?::regclass AND attname = ? AND indisunique AND indisvalid AND indnkeyatts = 1 AND indpred IS NULL)""";

    private final Connection connection;
    private final List<MappedTable> outboxes;
    private final Function<RowOrder, String> own;
    private long oldestOpen;
    private boolean mayOmitSharedIds;

    RowSurvey(SelectionScope scope) {
        this.connection = scope.connection();
        this.outboxes = scope.tables();
        this.own = scope::includes;
    }

    /**
     * Scans the outboxes for the rows that are not verified. That includes detached partitions, which the audit does not read. It also
     * includes replayed rows and rows that share an id, for which the audit may have accepted an older record.
     */
    void scan(VerifiedHistory verified) throws SQLException {
        oldestOpen = Sql.number(connection, "SELECT " + PassedTransactions.OLDEST_RUNNING);
        mayOmitSharedIds = !verified.checkpoints().isEmpty() && !hasUniqueIds();
        replace(
                CREATE,
                source -> source.detached()
                        ? "true"
                        : verified.lacks("event.xmin", source.outbox().time().orElse("NULL::timestamptz")) + " OR "
                                + ReplayCount.isPresent(source.outbox()));
        addSharedIds(outbox -> "true");
    }

    /** Adds the rows committed since the first scan. They are found by transaction id, because writers can set any creation time. */
    void addNewRows() throws SQLException {
        replace(
                "DELETE FROM " + TABLE + " WHERE " + Transactions.since("xact", oldestOpen),
                source -> Transactions.since("event.xmin", oldestOpen));
        Sql.execute(connection, CREATE_NEW.formatted(Transactions.since("xact", oldestOpen)));
        addSharedIds(outbox -> outbox.idAmong(NEW_IDS));
    }

    long size() throws SQLException {
        return Sql.number(connection, "SELECT count(*) FROM " + TABLE);
    }

    /** Adds all rows with the ids of a query, even verified ones. */
    void add(String ids) throws SQLException {
        Sql.execute(connection, CREATE_ADDED.formatted(ids));
        if (Sql.isTrue(connection, "EXISTS (" + ADDED + ")")) {
            replace(
                    "DELETE FROM " + TABLE + " WHERE id IN (" + ADDED + ")",
                    source -> source.outbox().idAmong(ADDED));
        }
    }

    /** A query for the aggregate types of a table. */
    String types(MappedTable table) {
        return outboxes.contains(table)
                ? "SELECT DISTINCT aggregate_type FROM pg_temp.surveyed_type WHERE target = " + outboxes.indexOf(table)
                : table.types("true");
    }

    private void addSharedIds(Function<MappedTable, String> condition) throws SQLException {
        if (mayOmitSharedIds) {
            withSources(sources -> add(sharedIds(sources, condition)));
        }
    }

    /**
     * A query for the ids that several rows share. One outbox is grouped by its id column rather than by text, so that the
     * primary key's index can answer the query.
     */
    private String sharedIds(List<EventTable> sources, Function<MappedTable, String> condition) {
        MappedTable first = outboxes.get(0);
        boolean single = outboxes.size() == 1;
        String column = first.sql(ColumnRole.ID);
        String rows = sources.stream()
                .map(source -> "SELECT %s FROM %s WHERE %s"
                        .formatted(
                                single ? column : source.outbox().idText(),
                                source.name(),
                                condition.apply(source.outbox())))
                .collect(Collectors.joining(" UNION ALL "));
        return "SELECT %1$s FROM (%2$s) AS event (%3$s) GROUP BY event.%3$s HAVING count(*) > 1"
                .formatted(single ? first.idText() : column, rows, column);
    }

    private void replace(String removal, Function<EventTable, String> condition) throws SQLException {
        withSources(sources -> {
            Sql.execute(connection, removal);
            insert(sources, condition);
        });
    }

    /** Repeats the step if maintenance has detached a partition meanwhile, since the step may not have seen its rows. */
    private void withSources(Step step) throws SQLException {
        List<EventTable> sources;
        do {
            sources = EventTable.all(connection, outboxes);
            step.run(sources);
        } while (!sources.containsAll(EventTable.all(connection, outboxes)));
    }

    private void insert(List<EventTable> sources, Function<EventTable, String> condition) throws SQLException {
        List<String> queries = new ArrayList<>();
        for (EventTable source : sources) {
            MappedTable outbox = source.outbox();

            queries.add("SELECT %s, event.xmin, %s, %s, %s, %s, %s, %s FROM %s AS event WHERE %s"
                    .formatted(
                            source.times(connection),
                            outboxes.indexOf(outbox),
                            ReplayCount.of(outbox),
                            own.apply(source.order(connection)),
                            outbox.idText(),
                            outbox.text(ColumnRole.AGGREGATE_TYPE),
                            outbox.text(ColumnRole.KEY),
                            source.name(),
                            condition.apply(source)));
        }
        // One snapshot for all tables, so that no event is seen without the earlier ones of its aggregate.
        Sql.execute(connection, INSERT.formatted(String.join(" UNION ALL ", queries)));
        Sql.execute(connection, "ANALYZE " + TABLE);
    }

    private boolean hasUniqueIds() throws SQLException {
        MappedTable first = outboxes.get(0);
        return outboxes.size() == 1
                && Sql.isTrue(
                        connection,
                        UNIQUE_ID,
                        first.id().sql(),
                        first.column(ColumnRole.ID).name());
    }
}
