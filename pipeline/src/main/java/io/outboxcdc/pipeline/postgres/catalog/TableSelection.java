package io.outboxcdc.pipeline.postgres.catalog;

import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable.Relation;
import io.outboxcdc.sql.TableName;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Decides which tables of a database are a pipeline's outboxes. */
record TableSelection(Pipeline pipeline, List<TableName> expected) {

    /** A pattern without alternatives that spells out the schema and the start of the table's name. */
    private static final Pattern PREFIXED = Pattern.compile("\\^?[\\w-]+(?:\\\\?\\.|\\[\\.])([\\w-]+)(?![?*{])[^|]*");

    Stream<TableName> named() {
        return Stream.concat(expected.stream(), pipeline.namedTables().stream().filter(pipeline::isOutbox));
    }

    /** The names for {@link CatalogSql#NAMED_TABLES}; empty if any table can be a candidate. */
    Optional<String[]> candidateNames() {
        List<String> names = new ArrayList<>(named().map(TableName::table).toList());
        if (!pipeline.namesAllTables()) {
            for (String pattern : pipeline.tablePatterns()) {
                Matcher prefix = PREFIXED.matcher(pattern);
                if (!prefix.matches()) {
                    return Optional.empty();
                }
                names.add(prefix.group(1) + "%");
            }
        }
        return Optional.of(names.toArray(String[]::new));
    }

    boolean isCandidate(Relation relation) {
        TableName id = relation.id();
        return expected.contains(id) || (relation.published() ? pipeline.isOutbox(id) : pipeline.selects(id));
    }

    List<CatalogTable> outboxes(List<CatalogTable> candidates) {
        return candidates.stream().filter(table -> isOutbox(table, candidates)).toList();
    }

    /** The named tables that do not exist. A table that is only expected by default is not reported if the connector has others. */
    List<TableName> missing(List<CatalogTable> found) {
        return named().filter(id -> found.isEmpty() || pipeline.namedTables().contains(id))
                .filter(id -> found.stream().noneMatch(table -> hasName(table, id)))
                .distinct()
                .toList();
    }

    private boolean isOutbox(CatalogTable table, List<CatalogTable> candidates) {
        boolean hasPayload = table.router(pipeline)
                .flatMap(router -> router.column(ColumnRole.PAYLOAD, table.columnNames()))
                .isPresent();
        if (!hasPayload && pipeline.heartbeatMentions(table.id().table()) && pipeline.heartbeatMentions("update")) {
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
                && table.id().unquoted().matches(Pattern.quote(parent.id().unquoted() + "_") + "p?\\d{4}.*");
    }

    private static boolean hasName(CatalogTable table, TableName id) {
        return table.relations().stream()
                .anyMatch(relation -> relation.id().unquoted().equalsIgnoreCase(id.unquoted()));
    }
}
