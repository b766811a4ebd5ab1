package io.outboxcdc.operations.listing;

import io.outboxcdc.admin.catalog.CatalogReader;
import io.outboxcdc.admin.deadletter.DeadLetterJournal;
import io.outboxcdc.admin.internal.jdbc.AdvisoryLock;
import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.model.TableId;
import io.outboxcdc.operations.replay.SideTable;
import io.outboxcdc.operations.table.OutboxTables;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The objects of {@code sql/runtime/recovery_list.sql}, which documents their columns. They stand beside a pipeline's first outbox. */
public record ListTables(TableId outbox) {
    private static final Pattern PLACEHOLDER = Pattern.compile(":recovery(\\w*)");
    private static final String PAGES = "_page";

    private static final String OWNER = "SELECT relowner::regrole::text FROM pg_class WHERE oid = ?::regclass";
    private static final String PUBLISHED =
            "EXISTS (SELECT FROM pg_publication_tables WHERE schemaname = ? AND tablename = ?)";

    /** The table with one row per list. */
    TableId lists() {
        return name("");
    }

    TableId pages() {
        return name(PAGES);
    }

    boolean exist(Connection connection) throws SQLException {
        return Sql.exists(connection, lists(), "list_id")
                && new CatalogReader(connection).isReadable(lists())
                && Sql.text(connection, OWNER, lists().sql()).equals(Sql.text(connection, OWNER, outbox.sql()));
    }

    /** Creates them in the caller's transaction, unless they exist. */
    public void create(Connection connection, OutboxTables captured) throws SQLException {
        // The shards of a pipeline can be recovered at the same time.
        new AdvisoryLock("outboxctl " + lists()).acquireForTransaction(connection);
        if (exist(connection)) {
            return;
        }
        Sql.execute(
                connection,
                PLACEHOLDER
                        .matcher(Sql.script("runtime/recovery_list.sql"))
                        .replaceAll(found ->
                                Matcher.quoteReplacement(name(found.group(1)).sql())));
        String owner = Sql.text(connection, OWNER, outbox.sql());
        for (String function : List.of("_open", "_rows", "_end")) {
            Sql.execute(connection, "ALTER FUNCTION " + name(function).sql() + " OWNER TO " + owner);
        }
        for (TableId table : List.of(pages(), lists())) {
            // A publication of all tables would pass their rows to every subscriber.
            if (Sql.isTrue(connection, PUBLISHED, table.schema(), table.name())) {
                Sql.execute(connection, "ALTER TABLE " + table.sql() + " SET UNLOGGED");
            }
            SideTable.adopt(connection, table, outbox);
            if (captured.routed(connection).contains(table)) {
                throw new SQLException(
                        "the connector would route " + table + " as an outbox. Narrow its table.include.list");
            }
        }
    }

    /** All suffixes have the same length, so they fit the same stem. */
    private TableId name(String suffix) {
        String pages = DeadLetterJournal.beside(outbox, "_recovery" + PAGES).name();
        return new TableId(outbox.schema(), pages.substring(0, pages.length() - PAGES.length()) + suffix);
    }
}
