package io.outboxcdc.pipeline.model;

import io.outboxcdc.sql.internal.task.RouterDefaults;

import java.util.List;
import java.util.stream.Stream;

/** What a router uses a column for. */
public enum ColumnRole {
    ID("table.field.event.id", RouterDefaults.ID_COLUMN, ""),
    AGGREGATE_TYPE("route.by.field", RouterDefaults.AGGREGATE_TYPE_COLUMN, RouterDefaults.AGGREGATE_TYPE_FALLBACK),
    KEY("table.field.event.key", RouterDefaults.KEY_COLUMN, RouterDefaults.KEY_FALLBACK),
    EVENT_TYPE("table.field.event.type", RouterDefaults.EVENT_TYPE_COLUMN, RouterDefaults.EVENT_TYPE_FALLBACK),
    PAYLOAD("table.field.event.payload", RouterDefaults.PAYLOAD_COLUMN, ""),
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
