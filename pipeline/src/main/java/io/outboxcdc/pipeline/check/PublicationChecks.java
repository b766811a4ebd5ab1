package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.postgres.catalog.Catalog;
import io.outboxcdc.pipeline.postgres.catalog.Catalog.Publication;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Whether the publication sends every insert, under a name that the connector captures, with the needed columns. */
record PublicationChecks(Pipeline pipeline, Facts facts, String name) {

    void run(Catalog catalog, Findings all) {
        Findings out = all.on(label());
        boolean creates = pipeline.configured()
                && Set.of("all_tables", "filtered").contains(pipeline.publicationAutocreateMode());
        if (catalog.publication().isEmpty() && catalog.slot().isEmpty() && creates) {
            out.info(
                    "PUBLICATION_MISSING",
                    label() + " does not exist yet",
                    "Make sure that the connector's role may create it.");
            return;
        }
        if (catalog.publication().isEmpty()) {
            out.critical(
                    "PUBLICATION_MISSING",
                    label() + " does not exist",
                    "Correct publication.name, or create the publication. For the shipped outbox, run outboxctl schema apply."
                            + creation(catalog));
            return;
        }
        Publication publication = catalog.publication().get();
        String insertsOnly = alter("SET (publish = 'insert')");
        if (!publication.operations().contains("insert")) {
            out.critical(
                    "PUBLICATION_WITHOUT_INSERTS",
                    label() + " does not publish inserts",
                    alter("SET (publish = '"
                            + Stream.concat(Stream.of("insert"), publication.operations().stream())
                                    .collect(Collectors.joining(", "))
                            + "')"));
        }
        if (!Set.of("insert").containsAll(publication.operations())) {
            String problem = label() + " publishes " + publication.operations() + ", but only inserts become events";
            out.info("PUBLICATION_BEYOND_INSERTS", problem, "If nothing else needs the others, " + insertsOnly);
        }
        if (publication.ageUnknown()) {
            out.info(
                    "NOT_CHECKED",
                    "cannot tell whether " + label() + " is older than its slot",
                    "If you created the slot first, run outboxctl verify.");
        }
        if (publication.youngerThanSlot()) {
            out.warn(
                    "PUBLICATION_AFTER_SLOT",
                    label() + " is younger than the position of its slot: earlier rows may be blocked or skipped",
                    "Run outboxctl verify. Create publications before their slots.");
        }
        catalog.tables()
                .forEach(table -> table(
                        table,
                        publication,
                        !catalog.shards().isEmpty(),
                        all.on("table " + table.id().unquoted())));
    }

    private void table(CatalogTable table, Publication publication, boolean sharded, Findings out) {
        // A plain ADD TABLE would leave a shard without its filter.
        String add = sharded ? ShardChecks.REAPPLY : alter("ADD TABLE " + Findings.sql(table.id()));
        String readd = sharded
                ? add
                : "In one transaction: SET LOCAL outbox.allow_publication_drop = on; "
                        + alter("DROP TABLE " + Findings.sql(table.id())) + " " + add;
        if (!table.published()) {
            // In filtered mode the connector adds a newly captured table when it restarts.
            boolean added = pipeline.publicationAutocreateMode().equals("filtered")
                    && facts.isDeployedWith(
                            deployed -> deployed.excludedBy(table.id()).isPresent());
            out.add(
                    added ? Problem.Level.WARNING : Problem.Level.CRITICAL,
                    "PUBLICATION_WITHOUT_TABLE",
                    label() + " does not contain " + out.object(),
                    add);
        } else if (table.root().partitioned()) {
            partitions(table, publication, out);
        }
        table.rowFilter().filter(filter -> !sharded).ifPresent(filter -> {
            String problem =
                    label() + " publishes only some rows of " + table.id().unquoted() + ": WHERE " + filter;
            // A filter such as "published_at IS NULL" passes every insert that does not set the column, so it is only a
            // warning.
            boolean passesInserts = table.columns().stream()
                    .anyMatch(column -> !column.hasDefault()
                            && column.category() == 'D'
                            && filter.equals("(" + Findings.sql(column.name()) + " IS NULL)"));
            out.add(
                    passesInserts ? Problem.Level.WARNING : Problem.Level.CRITICAL,
                    "PUBLICATION_ROW_FILTER",
                    problem,
                    readd);
        });
        updates(table, publication, out);
        List<String> columns = ColumnChecks.unpublished(pipeline, table);
        if (!columns.isEmpty()) {
            String problem = label() + " leaves out " + String.join(", ", columns) + " of " + out.object();
            String fix = readd;
            if (columns.stream()
                    .flatMap(column -> table.column(column).stream())
                    .anyMatch(CatalogTable.Column::generated)) {
                fix = "Generated columns are not replicated by default. Use an ordinary column.";
            } else if (columns.contains("created_at")) {
                fix += " With the shipped scripts, SET outbox.publish_created_at = 'on' and reapply them instead.";
            }
            out.critical("PUBLICATION_WITHOUT_COLUMN", problem, fix);
        }
    }

    /** Checks the publication of updates and deletes, which applications that migrated from polling still make. */
    private void updates(CatalogTable table, Publication publication, Findings out) {
        boolean updates = publication.operations().contains("update");
        if (!table.hasReplicaIdentity() && (updates || publication.operations().contains("delete"))) {
            out.warn(
                    "TABLE_WITHOUT_REPLICA_IDENTITY",
                    out.object() + " has no replica identity: PostgreSQL rejects published updates and deletes",
                    "Add a primary key. Or, if no client needs the publication's updates and deletes, "
                            + alter("SET (publish = 'insert')"));
        }
        String option = "table.op.invalid.behavior";
        if (updates
                && !pipeline.skips("u")
                && table.router(pipeline)
                        .filter(router -> router.options().keyword(option, "").equals("fatal"))
                        .isPresent()) {
            out.warn(
                    option,
                    option + "=fatal: any update of " + out.object() + " stops the task",
                    "Set skipped.operations=u,d,t.");
        }
    }

    /**
     * Checks the name under which a partitioned table is published. Rows carry the root's name only if the root itself is
     * published and publish_via_partition_root is on.
     */
    private void partitions(CatalogTable table, Publication publication, Findings out) {
        if (publication.viaRoot() && table.root().published()) {
            if (!pipeline.isOutbox(table.id())) {
                CaptureChecks.excluded(pipeline, table.id(), out);
            }
        } else if (table.leaves().isEmpty()
                || !table.leaves().stream().allMatch(leaf -> pipeline.isOutbox(leaf.id()))) {
            String found = publication.viaRoot() ? " lists only partitions" : " has publish_via_partition_root off";
            String add = table.root().published() ? "" : " " + alter("ADD TABLE " + Findings.sql(table.id()));
            out.critical(
                    "PUBLICATION_NOT_VIA_ROOT",
                    label() + found + ": rows of " + table.id().unquoted()
                            + " carry partition names, which the connector skips",
                    "If the publication has no other partitioned table, whose changes this would rename too: "
                            + alter("SET (publish_via_partition_root = true)") + add);
        }
    }

    private String label() {
        return "publication " + name;
    }

    private String creation(Catalog catalog) {
        List<String> tables =
                catalog.tables().stream().map(table -> Findings.sql(table.id())).toList();
        return tables.isEmpty() || !catalog.shards().isEmpty() || Shard.of(name).isPartial()
                ? ""
                : " For a table of your own: CREATE PUBLICATION " + Findings.sql(name) + " FOR TABLE "
                        + String.join(", ", tables) + " WITH (publish = 'insert', publish_via_partition_root = true);";
    }

    private String alter(String action) {
        return "ALTER PUBLICATION " + Findings.sql(name) + " " + action + ";";
    }
}
