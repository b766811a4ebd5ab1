package io.outboxcdc.delivery.table;

import io.outboxcdc.pipeline.deadletter.DeadLetterJournal;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.sql.TableName;

import java.sql.Connection;
import java.sql.SQLException;

/** The objects of {@code sql/runtime/recovery_list.sql}, which documents their columns. They stand beside a pipeline's first outbox. */
public record ListTables(TableName outbox) {
    private static final String PAGES = "_page";

    private static final String OWNER = "SELECT relowner::regrole::text FROM pg_class WHERE oid = ?::regclass";

    /** The table with one row per list. */
    public TableName lists() {
        return name("");
    }

    public TableName pages() {
        return name(PAGES);
    }

    public boolean exist(Connection connection) throws SQLException {
        return Sql.exists(connection, lists(), "list_id")
                && new CatalogReader(connection).isReadable(lists())
                && Sql.text(connection, OWNER, lists().sql()).equals(owner(connection));
    }

    /** The owner of the outbox, as an SQL identifier. */
    public String owner(Connection connection) throws SQLException {
        return Sql.text(connection, OWNER, outbox.sql());
    }

    /** All suffixes have the same length, so they fit the same stem. */
    public TableName name(String suffix) {
        String pages = DeadLetterJournal.beside(outbox, "_recovery" + PAGES).table();
        return new TableName(outbox.schema(), pages.substring(0, pages.length() - PAGES.length()) + suffix);
    }
}
