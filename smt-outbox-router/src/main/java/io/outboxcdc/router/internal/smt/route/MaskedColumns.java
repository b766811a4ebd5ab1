package io.outboxcdc.router.internal.smt.route;

import io.outboxcdc.router.internal.smt.decode.Column;
import io.outboxcdc.router.internal.smt.decode.OutboxEvent;
import io.outboxcdc.router.internal.smt.decode.OutboxTable;
import io.outboxcdc.router.internal.smt.model.Masking;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the columns of a row that would reveal what a later transform hides. */
final class MaskedColumns {

    private MaskedColumns() {}

    static Set<Column> of(OutboxEvent event, Masking masking) {
        OutboxTable table = event.table();
        Set<String> names = new HashSet<>();
        if (masking.value()) {
            table.used().forEach(column -> names.add(column.name()));
            names.remove(table.key().name());
        }
        if (masking.key()) {
            names.add(table.key().name());
        }
        table.placedHeaders().stream()
                .filter(placed -> masking.headers().contains(placed.name()))
                .forEach(placed -> names.add(placed.column().name()));
        // These columns may be unreadable, so any mention of a dropped header counts.
        Stream.concat(table.headers().stream(), table.spanContext().stream())
                .filter(column -> masking.headers().stream().anyMatch(String.valueOf(column.of(event.row()))::contains))
                .forEach(column -> names.add(column.name()));

        List.of(table.id(), table.aggregateType(), table.eventType().orElse(table.id()))
                .forEach(identifying -> names.remove(identifying.name()));
        return Set.copyOf(table.used().stream()
                .filter(column -> names.contains(column.name()) && column.of(event.row()) != null)
                .toList());
    }
}
