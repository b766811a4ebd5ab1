package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.catalog.Catalog;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable.Relation;
import io.outboxcdc.sql.TableName;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Whether the outbox tables exist and their rows reach the WAL. */
final class TableChecks {

    private static final Predicate<String> OUR_ROLE =
            Pattern.compile("(.+_)?outbox_(owner|writer|cdc|monitor|relay)").asMatchPredicate();

    private TableChecks() {}

    static void run(Pipeline pipeline, Catalog catalog, Findings out) {
        String fix = "Correct table.include.list. For a new outbox, run outboxctl schema apply.";
        for (TableName table : catalog.missingTables()) {
            Problem.Level severity = catalog.tables().isEmpty() ? Problem.Level.CRITICAL : Problem.Level.WARNING;
            String problem = "table " + table.unquoted() + " does not exist in database " + catalog.database();
            out.on("table " + table.unquoted()).add(severity, "TABLE_MISSING", problem, fix);
        }
        boolean needsTable = !pipeline.routers().stream().allMatch(pipeline.chain()::routesMessages);
        if (needsTable
                && catalog.tables().isEmpty()
                && catalog.missingTables().isEmpty()
                && catalog.publication().isPresent()) {
            out.error(
                    "TABLE_MISSING", "no outbox table in database " + catalog.database() + " reaches the router", fix);
        }
        for (CatalogTable table : catalog.tables()) {
            Findings ofTable = out.on("table " + table.id().unquoted());
            for (Relation leaf : table.leaves()) {
                if (!leaf.logged()) {
                    String problem = "table " + leaf.id().unquoted() + " is UNLOGGED: its rows never reach the WAL";
                    ofTable.critical(
                            "TABLE_NOT_LOGGED", problem, "ALTER TABLE " + Findings.sql(leaf.id()) + " SET LOGGED;");
                }
            }
            grantees(pipeline, table, ofTable);
            table.router(pipeline).ifPresent(router -> new ColumnChecks(pipeline, router, table, ofTable).run());
        }
    }

    /**
     * Reports direct grants on an outbox that our scripts installed, since those grant access through their own roles. On any
     * other table, direct grants are normal.
     */
    private static void grantees(Pipeline pipeline, CatalogTable table, Findings out) {
        List<String> others = table.grantees().stream()
                .filter(OUR_ROLE.negate())
                .filter(role -> !pipeline.role().equals(Optional.of(role)))
                .map(role -> role.equals("PUBLIC") ? role : Findings.sql(role))
                .toList();
        if (!others.isEmpty()) {
            boolean shipped = table.grantees().stream().anyMatch(OUR_ROLE);
            boolean unexpected = shipped || others.contains("PUBLIC");
            String roles = String.join(", ", others);
            out.add(
                    unexpected ? Problem.Level.WARNING : Problem.Level.INFO,
                    "TABLE_GRANTEES",
                    roles + " can read or write events in " + out.object(),
                    unexpected ? revoke(table, shipped, roles) : "Nothing, unless one of these grants is unintended.");
        }
    }

    /** On an own table, one of the named roles is the application's. */
    private static String revoke(CatalogTable table, boolean shipped, String roles) {
        return "First make sure that the application has "
                + (shipped ? "the outbox's writer role" : "a grant of its own")
                + ". A backup role needs its access. If another's is unintended: REVOKE ALL ON "
                + Findings.sql(table.id()) + " FROM "
                + (shipped ? roles : "PUBLIC") + ";";
    }
}
