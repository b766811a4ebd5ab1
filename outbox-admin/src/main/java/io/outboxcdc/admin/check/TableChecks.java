package io.outboxcdc.admin.check;

import io.outboxcdc.admin.catalog.Catalog;
import io.outboxcdc.admin.catalog.CatalogTable;
import io.outboxcdc.admin.catalog.CatalogTable.Relation;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.admin.model.TableId;

/** Whether the outbox tables exist and their rows reach the WAL. */
final class TableChecks {

    private TableChecks() {}

    static void run(Pipeline pipeline, Catalog catalog, Findings out) {
        String fix = "Apply sql/20_outbox.sql, or correct table.include.list.";
        for (TableId table : catalog.missingTables()) {
            Finding.Level severity = catalog.tables().isEmpty() ? Finding.Level.CRITICAL : Finding.Level.WARNING;
            String problem = "table " + table + " does not exist in database " + catalog.database();
            out.on("table " + table).add(severity, "TABLE_MISSING", problem, fix);
        }
        for (CatalogTable table : catalog.tables()) {
            Findings ofTable = out.on("table " + table.id());
            for (Relation leaf : table.leaves()) {
                if (!leaf.logged()) {
                    String problem = "table " + leaf.id() + " is UNLOGGED: its rows never reach the WAL";
                    ofTable.critical(
                            "TABLE_NOT_LOGGED", problem, "ALTER TABLE " + Findings.sql(leaf.id()) + " SET LOGGED;");
                }
            }
            table.router(pipeline).ifPresent(router -> new ColumnChecks(pipeline, router, table, ofTable).run());
        }
    }
}
