package io.outboxcdc.admin.catalog;

import io.outboxcdc.admin.catalog.CatalogTable.Relation;
import io.outboxcdc.admin.model.ColumnRole;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.admin.model.TableId;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Decides which tables of a database are a pipeline's outboxes. */
record TableSelection(Pipeline pipeline, List<TableId> expected) {

    Stream<TableId> named() {
        return Stream.concat(expected.stream(), pipeline.namedTables().stream().filter(pipeline::isOutbox));
    }

    boolean isCandidate(Relation relation) {
        TableId id = relation.id();
        return expected.contains(id) || (relation.published() ? pipeline.isOutbox(id) : pipeline.selects(id));
    }

    List<CatalogTable> outboxes(List<CatalogTable> candidates) {
        return candidates.stream().filter(table -> isOutbox(table, candidates)).toList();
    }

    /** The named tables that do not exist. A table that is only expected by default is not reported if the connector has others. */
    List<TableId> missing(List<CatalogTable> found) {
        return named().filter(id -> found.isEmpty() || pipeline.namedTables().contains(id))
                .filter(id -> found.stream().noneMatch(table -> hasName(table, id)))
                .distinct()
                .toList();
    }

    private boolean isOutbox(CatalogTable table, List<CatalogTable> candidates) {
        boolean hasPayload = table.router(pipeline)
                .flatMap(router -> router.column(ColumnRole.PAYLOAD, table.columnNames()))
                .isPresent();
        if (!hasPayload && pipeline.heartbeatMentions(table.id().name()) && pipeline.heartbeatMentions("update")) {
            // Routers drop updates, so a captured heartbeat table is harmless.
            return false;
        }
        if (named().anyMatch(id -> hasName(table, id))) {
            return true;
        }
        // A pattern such as outbox.* also matches helper tables and detached partitions, which are rightly unpublished.
        return table.published()
                ? hasPayload || (pipeline.hasResolvedFilters() && table.root().logged())
                : hasPayload && candidates.stream().noneMatch(parent -> isDetachedFrom(parent, table));
    }

    private static boolean isDetachedFrom(CatalogTable parent, CatalogTable table) {
        return parent.root().partitioned()
                && table.id().toString().matches(Pattern.quote(parent.id() + "_") + "p?\\d{4}.*");
    }

    private static boolean hasName(CatalogTable table, TableId id) {
        return table.relations().stream()
                .anyMatch(relation -> relation.id().toString().equalsIgnoreCase(id.toString()));
    }
}
