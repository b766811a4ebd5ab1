package io.outboxcdc.pipeline.model;

import java.util.List;
import java.util.stream.Stream;

/** What a router uses a column for. */
public enum ColumnRole {
    ID("table.field.event.id", "id", ""),
    AGGREGATE_TYPE("route.by.field", "aggregatetype", "aggregate_type"),
    KEY("table.field.event.key", "aggregateid", "aggregate_id"),
    EVENT_TYPE("table.field.event.type", "type", "event_type"),
    PAYLOAD("table.field.event.payload", "payload", ""),
    HEADERS("table.field.event.headers", "", ""),
    TIMESTAMP("table.field.event.timestamp", "", ""),
    SCHEMA_VERSION("table.field.event.schema.version", "", "");

    private final String option;
    private final String stockDefault;
    private final String fallback;

    ColumnRole(String option, String stockDefault, String fallback) {
        this.option = option;
        this.stockDefault = stockDefault;
        this.fallback = fallback;
    }

    /** The router option that names the column. */
    public String option() {
        return option;
    }

    List<String> defaults(boolean stock) {
        return Stream.of(stockDefault, stock ? "" : fallback)
                .filter(name -> !name.isEmpty())
                .toList();
    }
}
