package io.outboxcdc.operations.schema;

import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.PipelineNames;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.Home;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the pipelines in a database by their owner roles, so that an upgrade does not need the options of {@code init}. */
public final class InstalledNames {

    private static final String TABLES = """
            SELECT DISTINCT coalesce(nullif(regexp_replace(rolname, '_{0,1}(out|in)box_owner$', ''), ''), 'outbox'),
                rolname ~ 'inbox_owner$', %s, stem
            FROM (
                SELECT relnamespace, relowner, regexp_replace(relname, '_(slot|held|schema_version|message)$', '')
                FROM pg_class c JOIN pg_attribute ON attrelid = c.oid
                WHERE relkind = 'r' AND pg_get_userbyid(relowner) ~ '(^|_)(out|in)box_owner$'
                  AND concat(relname, ' ', attname) ~ '_(slot registered_lsn|held hold_key|schema_version given|message lane)$'
                UNION -- The functions remain if a tool has dropped the tables.
                SELECT pronamespace, proowner, regexp_replace(proname, '_record_script$', '') FROM pg_proc
                WHERE pg_get_userbyid(proowner) ~ '(^|_)outbox_owner$' AND proname ~ '_record_script$') AS found (namespace, owner, stem)
            JOIN pg_namespace n ON n.oid = namespace JOIN pg_roles r ON r.oid = owner
            ORDER BY 1, 2, 3, 4""".formatted(Home.outboxSchemaSql("n", "stem"));

    private record Found(String name, boolean isInbox, TableName table) {}

    private InstalledNames() {}

    /**
     * Completes the given names from the database, and then from the defaults.
     *
     * @throws OperationException if they match several installations
     * @throws IllegalArgumentException if a name is invalid
     */
    public static PipelineNames resolve(
            Connection connection, Optional<String> name, Optional<TableName> outbox, Optional<TableName> inbox)
            throws SQLException {
        List<Found> all = all(connection);
        Optional<TableName> given = outbox.or(() -> inbox);
        String pipeline = name.or(() -> single(
                        "--name",
                        all.stream()
                                .filter(found ->
                                        given.map(found.table()::equals).orElse(true))
                                .map(Found::name)))
                .orElse(PipelineNames.STANDARD.name());
        List<Found> own = all.stream()
                .filter(found -> found.name().equals(pipeline.replace('_', '-')))
                .toList();
        TableName outboxTable =
                outbox.or(() -> single("--table", tables(own, false))).orElse(TableName.OUTBOX);
        TableName inboxTable = inbox.or(() -> single("--inbox-table", tables(own, true)))
                .orElse(new TableName(outboxTable.schema(), TableName.INBOX.table()));
        List<TableName> installed = tables(own, false).toList();
        if (!installed.isEmpty() && !installed.contains(outboxTable)) {
            throw new OperationException("Pipeline " + pipeline + " already has the outbox " + installed.get(0)
                    + ", not " + outboxTable + ". Correct the table, or give a new pipeline its own --name.");
        }
        return new PipelineNames(pipeline, outboxTable, inboxTable);
    }

    /** The names of the pipelines that have an outbox in this database. */
    public static List<String> ofOutboxes(Connection connection) throws SQLException {
        return all(connection).stream()
                .filter(found -> !found.isInbox())
                .map(Found::name)
                .distinct()
                .toList();
    }

    private static List<Found> all(Connection connection) throws SQLException {
        return Sql.list(
                connection,
                TABLES,
                row -> new Found(
                        row.getString(1).replace('_', '-'),
                        row.getBoolean(2),
                        new TableName(row.getString(3), row.getString(4))));
    }

    private static Stream<TableName> tables(List<Found> all, boolean inboxes) {
        return all.stream().filter(found -> found.isInbox() == inboxes).map(Found::table);
    }

    private static <T> Optional<T> single(String option, Stream<T> values) {
        List<T> distinct = values.distinct().toList();
        if (distinct.size() > 1) {
            throw new OperationException(
                    "The database has several installations: " + distinct + ". Select one with " + option + ".");
        }
        return distinct.stream().findFirst();
    }
}
