package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.model.ConnectorSettings;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Router;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable.Column;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Whether a table has the columns that its router reads, in types that it accepts. */
record ColumnChecks(Pipeline pipeline, Router router, CatalogTable table, Findings out) {

    private static final String DROPPED_TYPES = "DroppedTypeConverter";
    private static final Set<String> INTEGERS = Set.of("smallint", "integer", "bigint");

    void run() {
        table.columns().stream()
                .filter(column -> column.published()
                        && pipeline.excludedBy(table.id(), column.name()).isEmpty())
                .forEach(this::decodable);
        for (ColumnRole role : ColumnRole.values()) {
            if (router.requires(role)) {
                find(role.option(), router.candidates(role)).ifPresent(column -> check(role, column));
            }
        }
        for (Router.Placement placement : router.requiredPlacements()) {
            find(Router.PLACEMENTS, List.of(placement.column())).ifPresent(column -> placed(placement, column));
        }
    }

    /** The needed columns that exist and are not published. Without a known router, those with the default names count. */
    static List<String> unpublished(Pipeline pipeline, CatalogTable table) {
        List<String> published = table.columns().stream()
                .filter(Column::published)
                .map(Column::name)
                .toList();
        List<String> lacking = table.router(pipeline).orElse(Router.SHIPPED).requiredColumns().stream()
                .filter(names -> Collections.disjoint(names, published))
                .flatMap(List::stream)
                .toList();
        return table.columnNames().stream().filter(lacking::contains).toList();
    }

    private Optional<Column> find(String option, List<String> names) {
        Optional<Column> found = names.stream()
                .flatMap(name -> table.column(name).stream())
                .min(Comparator.comparing(column -> !column.published()));
        if (found.isEmpty()) {
            String fix = "Set " + router.setting(option) + " to one of " + table.columnNames() + " (case-sensitive)."
                    + " If the table is not an outbox, exclude it with table.include.list.";
            report("COLUMN_MISSING", out.object() + " has no column " + String.join(" or ", names), fix);
        }
        found.ifPresent(this::reachesRouter);
        return found;
    }

    private void placed(Router.Placement placement, Column column) {
        if (placement.target().equals("partition")) {
            expect(INTEGERS.contains(column.type()), column, "an integer");
        } else if (placement.target().equals("header")) {
            ConverterChecks.placedHeader(pipeline, placement.name(), column.type(), out);
        }
    }

    private void check(ColumnRole role, Column column) {
        String type = column.type();
        switch (role) {
            case AGGREGATE_TYPE -> expect(isText(column), column, "text or an enum");
            case HEADERS -> expect(isText(column), column, "json, jsonb, text or hstore");
            case TIMESTAMP -> expect(type.matches("timestamp [a-z ]+"), column, "a timestamp");
            case SCHEMA_VERSION -> expect(type.equals("smallint") || type.equals("integer"), column, "an integer");
            case ID -> written("header", column);
            case KEY -> written("key", column);
            case PAYLOAD -> written("value", column);
            default -> {}
        }
    }

    /** Warns of column types with values on which Debezium fails before the router can turn the row into a dead letter. */
    private void decodable(Column column) {
        String found = "column " + column.name() + " of " + out.object() + " is " + column.type();
        String fix = "Reject such values with a CHECK constraint, or leave the column out of the publication.";
        boolean precise =
                pipeline.settings().keyword("decimal.handling.mode", "precise").equals("precise");
        if (column.type().equals("numeric") && precise) {
            out.warn(
                    "decimal.handling.mode",
                    found + ": NaN or Infinity stops the task",
                    "Set decimal.handling.mode=string.");
        } else if (column.type().equals("time with time zone")) {
            out.warn("COLUMN_UNDECODABLE", found + ": the value 24:00 stops the task", fix);
        } else if (column.type().equals("numeric[]")) {
            out.warn("COLUMN_UNDECODABLE", found + ": a NaN element stops the task", fix);
        } else if (column.type().equals("interval")) {
            out.warn("COLUMN_UNDECODABLE", found + ": a value above 2^31 hours stops the task", fix);
        }
    }

    private List<String> converters() {
        return pipeline.settings().list("converters").stream()
                .map(name -> pipeline.settings().plugin(name + ".type"))
                .toList();
    }

    private void reachesRouter(Column column) {
        String subject = "column " + column.name() + " of " + out.object();
        pipeline.excludedBy(table.id(), column.name())
                .ifPresent(key -> report(key, key + " removes " + subject, "Allow the column."));
        if (column.userType()
                && !pipeline.usesOutboxConnector()
                && !converters().contains(DROPPED_TYPES)) {
            out.warn(
                    "converters",
                    subject + " is an enum or a domain: dropping that type while rows are in the slot stops the task",
                    "Use OutboxConnector, or set converters=dropped and dropped.type=io.outboxcdc.router."
                            + DROPPED_TYPES + ".");
        }
        String unknown = "include.unknown.datatypes";
        if (column.category() == 'C' && !pipeline.settings().flag(unknown, false)) {
            report("COLUMN_TYPE", "Debezium omits " + subject + ", which has a composite type", "Use text or jsonb.");
        }
    }

    private void written(String part, Column column) {
        String subject = "column " + column.name() + " of " + out.object();
        if (column.type().equals("oid") && part.equals("value")) {
            report(
                    "COLUMN_TYPE",
                    subject + " is a large object: Kafka would receive its number, not its content",
                    "Use text, jsonb or bytea. In Hibernate, remove @Lob.");
        }
        ConverterChecks.column(pipeline, part, column.type(), out);
    }

    /**
     * Whether the column arrives as a string. Debezium delivers most types as strings, except arrays, booleans, dates, geometry,
     * numbers, intervals and bits.
     */
    private static boolean isText(Column column) {
        return "ABDGNTV".indexOf(column.category()) < 0 && !column.type().equals("bytea");
    }

    private void expect(boolean accepted, Column column, String wanted) {
        if (!accepted) {
            String problem =
                    "column " + column.name() + " of " + out.object() + " is " + column.type() + ", not " + wanted;
            report("COLUMN_TYPE", problem, "Change the column's type, or configure another column.");
        }
    }

    /** Reports a column problem. It is only a warning if an earlier transform or a custom converter may reshape the row. */
    private void report(String code, String problem, String fix) {
        ConnectorSettings settings = pipeline.settings();
        boolean first = settings.list("transforms").indexOf(router.alias())
                == pipeline.routers().indexOf(router);
        out.errorIf(first && converters().stream().allMatch(DROPPED_TYPES::equals), code, problem, fix);
    }
}
