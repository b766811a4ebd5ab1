package io.outboxcdc.operations.replay;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable.Column;
import io.outboxcdc.sql.TableName;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Inserts the rows of a {@link ReplayQueue} into one outbox.
 *
 * @param target the outbox's number in the queue
 * @param queue the queue's table
 */
record RowWriter(MappedTable outbox, int target, String queue, Optional<RowOrigins> origins) {
    /**
     * Finds the rows that the outbox would now reject, since constraints may have become stricter. All rows are tried at once,
     * and one by one only if that fails.
     */
    private static final String TRY = """
            DECLARE
                event record;
            BEGIN
                %1$s FROM %5$s AS queued, %2$s WHERE queued.target = %3$s;
            EXCEPTION WHEN check_violation OR not_null_violation THEN
                FOR event IN SELECT ctid AS at, * FROM %5$s WHERE target = %3$s LOOP
                    BEGIN
                        %4$s;
                    EXCEPTION WHEN check_violation OR not_null_violation THEN
                        UPDATE %5$s SET refusal = SQLERRM WHERE ctid = event.at;
                    END;
                END LOOP;
            END""";

    /** Inserts each event with its own statement, so that command numbers record the order among equal times. */
    private static final String WRITE = """
            #variable_conflict use_column
            DECLARE
                event record;
                moved_row_key uuid;
            BEGIN
                FOR event IN SELECT * FROM %s AS queued ORDER BY %s LOOP
                    CASE event.target %s END CASE;
                    IF NOT FOUND THEN
                        RAISE EXCEPTION 'a trigger or rule skipped the insertion of event %%', event.id;
                    END IF;
                END LOOP;
            END""";

    private static final String FOREIGN_KEYS =
            "SELECT format('%I on %s', conname, conrelid::regclass) FROM pg_constraint"
                    + " WHERE confrelid = ?::regclass AND NOT (confdeltype = 'a' AND condeferred)";

    /** Inserts queued rows with one statement. Their ids and times identify them. */
    void writeAtOnce(Connection connection, String rows) throws SQLException {
        String insert = "%s FROM (SELECT created_at, data FROM %s AS queued ORDER BY %s) AS event, %s"
                .formatted(insert(outbox.id().sql(), "event"), rows, RowOrder.COLUMNS, fields("event"));
        Sql.execute(
                connection,
                origins.map(each -> "WITH moved (id, created_at, moved_row_key) AS (%s RETURNING %s, created_at, %s) %s"
                                .formatted(
                                        insert,
                                        outbox.idText(),
                                        RowOrder.key(outbox, "pg_current_xact_id()::xid"),
                                        each.save(
                                                "moved_row_key",
                                                " FROM moved JOIN " + rows + " AS event USING (id, created_at)")))
                        .orElse(insert));
    }

    static void writeEach(Connection connection, String rows, List<RowWriter> writers) throws SQLException {
        String cases = writers.stream()
                .map(writer -> "WHEN " + writer.target + " THEN " + writer.reinsert())
                .collect(Collectors.joining(" "));
        Sql.execute(connection, "DO " + Sql.literal(WRITE.formatted(rows, RowOrder.COLUMNS, cases)));
    }

    /** Checks that rows can be moved. */
    void prepare(Connection connection) throws SQLException {
        String table = outbox.id().sql();
        List<String> keys = Sql.texts(connection, FOREIGN_KEYS, table);
        if (!keys.isEmpty()) {
            throw new SQLException(
                    "A replay deletes and reinserts rows of " + outbox.name() + ", which would trigger foreign key "
                            + String.join(", ", keys) + ". Drop it, or make it NO ACTION and INITIALLY DEFERRED.");
        }
        // A stored event may have a header that the outbox now reserves. Its check exempts this setting, as for a
        // restore.
        Sql.execute(connection, "SET LOCAL check_function_bodies = off");
        // Fails now, before anything has changed, if a privilege or the replica identity is missing.
        Sql.execute(connection, "EXPLAIN DELETE FROM " + table);
        Sql.execute(
                connection,
                "CREATE TEMPORARY TABLE shape_%s ON COMMIT DROP AS SELECT %s FROM %s WITH NO DATA"
                        .formatted(target, names(), table));
        Sql.execute(
                connection,
                "EXPLAIN " + insert(table, "queued") + " FROM " + queue + " AS queued, " + fields("queued"));
        Sql.execute(
                connection,
                ("CREATE TEMPORARY TABLE %s (LIKE %s INCLUDING CONSTRAINTS INCLUDING DEFAULTS"
                                + " INCLUDING IDENTITY INCLUDING GENERATED) ON COMMIT DROP")
                        .formatted(trial(), table));
    }

    /** Marks the queued rows that the outbox would reject. */
    void markRejected(Connection connection) throws SQLException {
        Sql.execute(
                connection,
                "DO "
                        + Sql.literal(TRY.formatted(
                                insert(trial(), "queued"), fields("queued"), target, insertEvent(trial()), queue)));
        Sql.execute(connection, "TRUNCATE " + trial());
    }

    /** Reinserts a row and records its origin. The key comes from the stored row, since corrections and triggers can change it. */
    private String reinsert() {
        return insertEvent(outbox.id().sql())
                + origins.map(each -> " RETURNING %s INTO moved_row_key; IF FOUND THEN %s; END IF;"
                                .formatted(
                                        RowOrder.key(outbox, "pg_current_xact_id()::xid"),
                                        each.save("moved_row_key", "")))
                        .orElse(";");
    }

    private String trial() {
        return "pg_temp.trial_" + target;
    }

    private String insertEvent(String table) {
        return insert(table, "event") + " FROM " + fields("event");
    }

    private String insert(String table, String row) {
        String values = EventTable.preserved(outbox).stream()
                .map(column -> (EventTable.isCreatedAt(column) ? row : "fields") + "." + TableName.quote(column.name()))
                .collect(Collectors.joining(", "));
        return "INSERT INTO %s (%s) OVERRIDING SYSTEM VALUE SELECT %s".formatted(table, names(), values);
    }

    private String fields(String row) {
        return "CAST(%s.data AS pg_temp.shape_%s) AS fields".formatted(row, target);
    }

    private String names() {
        return EventTable.preserved(outbox).stream()
                .map(Column::name)
                .map(TableName::quote)
                .collect(Collectors.joining(", "));
    }
}
