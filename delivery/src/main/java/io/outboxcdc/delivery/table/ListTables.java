package io.outboxcdc.delivery.table;

import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.StoredTable;

import java.sql.Connection;
import java.sql.SQLException;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.RECOVERY;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.RECOVERY_PAGE;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.ownerSql;

/** The objects of {@code sql/runtime/recovery_list.sql}, which documents their columns. They stand beside a pipeline's first outbox. */
public record ListTables(TableName outbox, String schema) {

    private static final String OWNER =
            "SELECT " + ownerSql("c") + "::regrole::text FROM pg_class c WHERE oid = ?::regclass";

    /** The table with one row per list. */
    public static ListTables of(Connection connection, TableName outbox) throws SQLException {
        return new ListTables(outbox, OutboxStore.locate(connection, outbox).schema());
    }

    public TableName lists() {
        return new TableName(schema, RECOVERY.nameBeside(outbox));
    }

    public TableName pages() {
        return new TableName(schema, RECOVERY_PAGE.nameBeside(outbox));
    }

    public boolean exist(Connection connection) throws SQLException {
        StoredTable lists = OutboxStore.probe(connection, outbox, RECOVERY);
        return lists.isReadable() && lists.ownedLikeOutbox();
    }

    /** The acting owner of the outbox, as an SQL identifier. */
    public String owner(Connection connection) throws SQLException {
        return Sql.text(connection, OWNER, outbox.sql());
    }

    /** All suffixes have the same length, so they fit the same stem. */
    public TableName name(String suffix) {
        return new TableName(schema, lists().table() + suffix);
    }
}
