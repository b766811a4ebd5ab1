package io.outboxcdc.operations.recovery.listing;

import io.outboxcdc.delivery.table.ListTables;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.operations.replay.SideTable;
import io.outboxcdc.pipeline.postgres.AdvisoryLock;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Applies {@code sql/runtime/recovery_list.sql} for an outbox. */
final class ListInstaller {
    private static final Pattern PLACEHOLDER = Pattern.compile(":recovery(\\w*)");

    private ListInstaller() {}

    /** Creates the objects in the caller's transaction, unless they exist. */
    static void install(Connection connection, ListTables tables, OutboxTables captured) throws SQLException {
        // The shards of a pipeline can be recovered at the same time.
        new AdvisoryLock("outboxctl " + tables.lists().unquoted()).acquireForTransaction(connection);
        if (tables.exist(connection)) {
            return;
        }
        Sql.execute(
                connection,
                PLACEHOLDER
                        .matcher(Sql.script("runtime/recovery_list.sql"))
                        .replaceAll(found -> Matcher.quoteReplacement(
                                tables.name(found.group(1)).sql())));
        String owner = tables.owner(connection);
        for (String function : List.of("_open", "_rows", "_end")) {
            Sql.execute(connection, "ALTER FUNCTION " + tables.name(function).sql() + " OWNER TO " + owner);
        }
        for (TableName table : List.of(tables.pages(), tables.lists())) {
            SideTable.keepUnpublished(connection, table, captured);
            SideTable.adopt(connection, table, tables.outbox());
        }
        // A task that has lost its offset must see that its slot has a list. Slot names are public anyway.
        Sql.execute(connection, "GRANT SELECT (slot_name) ON " + tables.lists().sql() + " TO PUBLIC");
    }
}
