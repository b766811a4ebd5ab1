package io.outboxcdc.operations.recovery.selection;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.model.ConnectorSettings;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Router;
import io.outboxcdc.pipeline.postgres.Sql;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Evaluates Kafka's {@code Filter} with a {@code HasHeaderKey} predicate against rows, where the headers column alone decides. */
record HeaderFilters(Pipeline pipeline) {
    private static final Set<String> FILTER = Set.of("Filter", "org.apache.kafka.connect.transforms.Filter");
    private static final Pattern KEEPS_HEADERS = Pattern.compile(
            "Filter|(Outbox|Regex|Timestamp)Router|(Cast|Flatten|(Extract|Hoist|Insert|Mask|Replace)Field)\\$(Key|Value)");

    /** The router sets or removes these headers itself. */
    private static final Pattern RESERVED =
            Pattern.compile("(?i)id|content-type|trace(parent|state)|baggage|(ce_|outbox\\.|__).*");

    /** The condition for the rows that a filter is known to drop. */
    String drops(MappedTable table) {
        List<String> conditions = new ArrayList<>(List.of("false"));
        boolean routed = false;
        for (String alias : pipeline.settings().list("transforms")) {
            ConnectorSettings transform = pipeline.settings().under("transforms." + alias + ".");
            if (!KEEPS_HEADERS.matcher(transform.plugin("type")).matches()) {
                break;
            }
            if (routed && FILTER.contains(transform.text("type").orElse("")) && !transform.isReference("negate")) {
                testedHeader(transform)
                        .filter(name -> comesFromColumn(name, table))
                        .ifPresent(name -> conditions.add(
                                (transform.flag("negate", false) ? "%s -> %s IS NULL" : "%s ->> %s IS NOT NULL")
                                        .formatted(table.sql(ColumnRole.HEADERS), Sql.literal(name))));
            }
            routed |= alias.equals(table.router().alias());
        }
        return String.join(" OR ", conditions);
    }

    private Optional<String> testedHeader(ConnectorSettings transform) {
        return transform
                .text("predicate")
                .map(name -> pipeline.settings().under("predicates." + name + "."))
                .filter(predicate -> predicate.plugin("type").equals("HasHeaderKey"))
                .flatMap(predicate -> predicate.resolved("name", ""));
    }

    private static boolean comesFromColumn(String header, MappedTable table) {
        Router router = table.router();
        return table.find(ColumnRole.HEADERS)
                        .filter(column -> column.type().equals("jsonb"))
                        .isPresent()
                && !RESERVED.matcher(header).matches()
                && !header.equalsIgnoreCase(
                        router.options().text("event.type.header").orElse(""))
                && router.placements().stream()
                        .noneMatch(placed -> placed.name().equalsIgnoreCase(header));
    }
}
