package io.outboxcdc.pipeline.postgres.slot;

import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.PassedTransactions;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * When a publication last changed in a way that concerns some outboxes. The catalogs keep the id of the transaction that wrote each
 * row, so a change shows however briefly it lasted, even if no monitor ran. All components are full transaction ids.
 *
 * @param last 0 if the change is too old to tell
 * @param attached when a table that may have had rows last became a partition. Those rows were no events of the outbox
 * @param oldestRunning every earlier transaction had ended
 * @param next no transaction from this one on had ended
 */
public record PublicationChange(long last, long attached, long oldestRunning, long next) {

    public static final PublicationChange NONE = new PublicationChange(0, 0, 0, 0);

    /**
     * The stream may have omitted the rows from before a change of the publication, or a renaming of their table.
     * It locks no outbox. {@code outbox_publication_changed} asks the same for retention.
     */
    private static final String READ = """
            WITH RECURSIVE outbox AS (
                SELECT c.oid AS root, reltype FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
                JOIN unnest(?::text[], ?::text[]) AS given (schema, name) ON (nspname, relname) = (schema::name, name::name)),
            relation AS (SELECT root AS relid FROM outbox UNION SELECT inhrelid FROM pg_inherits JOIN relation ON inhparent = relid),
            publication AS (SELECT oid, xmin AS xact FROM pg_publication WHERE pubname = ?),
            change AS (
                SELECT xact FROM publication
                UNION ALL SELECT r.xmin FROM pg_publication_rel r JOIN publication p ON p.oid = prpubid JOIN relation ON relid = prrelid
                UNION ALL SELECT d.xmin FROM pg_depend d JOIN publication p ON p.oid = refobjid
                    WHERE refclassid = 'pg_publication'::regclass AND classid = to_regclass('pg_publication_namespace')
                UNION ALL SELECT t.xmin FROM pg_type t JOIN outbox ON t.oid = reltype),
            attachment AS (
                SELECT i.xmin AS xact FROM relation JOIN pg_inherits i ON inhrelid = relid
                    JOIN pg_attribute a ON attrelid = relid AND attnum = -1 WHERE i.xmin <> a.xmin)
            SELECT (SELECT max(next::text::bigint + age(next::xid) - age(xact)) FROM change WHERE age(xact) >= 0),
                (SELECT max(next::text::bigint + age(next::xid) - age(xact)) FROM attachment WHERE age(xact) >= 0),
                %s, next::text::bigint
            FROM pg_snapshot_xmax(pg_current_snapshot()) AS next""".formatted(PassedTransactions.OLDEST_RUNNING);

    public static PublicationChange read(Connection connection, String publication, List<TableName> outboxes)
            throws SQLException {
        return Sql.first(
                        connection,
                        READ,
                        row -> new PublicationChange(row.getLong(1), row.getLong(2), row.getLong(3), row.getLong(4)),
                        outboxes.stream().map(TableName::schema).toArray(String[]::new),
                        outboxes.stream().map(TableName::table).toArray(String[]::new),
                        publication)
                .orElseThrow();
    }
}
