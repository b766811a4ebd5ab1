package io.outboxcdc.operations.deploy;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.Catalog;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.RowSecurity;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.SHARD;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.ownerSql;

/** Reports row-level security that affects the pipeline's own roles. It does not affect the WAL, so it never blocks a deployment. */
final class RowSecurityReview {

    private static final String IS_ADOPTED =
            "EXISTS (SELECT FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE (nspname, relname) = (?, ?) AND relowner <> "
                    + ownerSql("c") + ")";

    private RowSecurityReview() {}

    /** Checks the catalog's outboxes or, if it has none, those of the polling relay. */
    static List<Problem> findings(Connection connection, Catalog catalog) throws SQLException {
        List<TableName> outboxes = catalog.tables().isEmpty()
                ? OutboxStore.search(connection, SHARD).stream()
                        .map(shards -> shards.outbox(TableName::new))
                        .toList()
                : catalog.tables().stream().map(CatalogTable::id).toList();
        List<Problem> findings = new ArrayList<>();
        for (TableName outbox : outboxes) {
            find(connection, outbox, "relay|cdc")
                    .filter(RowSecurity::hidesRows)
                    .forEach(found -> findings.add(finding(found, found.policyFix() + ".")));
            // Retention, the monitor and the commands turn row_security off, so their queries fail if any policy
            // applies.
            // On an adopted outbox, policies also apply to the roles that act as its owner.
            boolean adopted = Sql.isTrue(connection, IS_ADOPTED, outbox.schema(), outbox.table());
            find(connection, outbox, adopted ? "monitor|owner|maintenance|recovery" : "monitor")
                    .forEach(found -> findings.add(finding(found, "ALTER ROLE " + found.role() + " BYPASSRLS;")));
            find(connection, outbox, "owner")
                    .filter(_ -> !adopted)
                    .forEach(found -> findings.add(
                            finding(found, "ALTER TABLE " + found.table() + " NO FORCE ROW LEVEL SECURITY;")));
        }
        return findings;
    }

    private static Stream<RowSecurity> find(Connection connection, TableName outbox, String roles) throws SQLException {
        return RowSecurity.find(connection, outbox, RowSecurity.Tables.FOR_PIPELINE, "(^|_)outbox_(" + roles + ")$")
                .stream();
    }

    private static Problem finding(RowSecurity found, String fix) {
        return Problem.warning("TABLE_ROW_SECURITY", "table " + found.table(), found.problem(), fix);
    }
}
