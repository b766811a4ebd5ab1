package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.router.internal.smt.config.Placement;
import io.outboxcdc.router.internal.smt.config.Settings;
import org.apache.kafka.connect.data.Schema;

import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The schema of held change records, and the router's column settings at that time. The settings follow the schema, where 0.3.0
 * neither writes nor reads them.
 */
record StoredLayout(Schema schema, Optional<Settings.Columns> columns) {
    static StoredLayout of(byte[] bytes) {
        ConnectDataReader reader = StoredChange.open(bytes);
        Schema schema = reader.schema();
        return new StoredLayout(
                schema, reader.in().hasRemaining() ? Optional.of(readColumns(reader)) : Optional.empty());
    }

    byte[] toBytes() {
        ConnectDataWriter out = StoredChange.begin();
        out.schema(schema);
        columns.ifPresent(names -> {
            out.value(names.id());
            out.value(names.key());
            out.value(names.aggregateType());
            out.value(names.payload());
            out.value(names.eventType());
            out.value(names.headers().orElse(null));
            out.value(names.timestamp().orElse(null));
            out.value(names.schemaVersion().orElse(null));
            out.value(names.spanContext());
            out.value(names.placed().stream()
                    .map(placed -> placed.column() + ":" + placed.target() + ":" + placed.name())
                    .toList());
            out.value(names.ignoreMissing());
        });
        return out.toBytes();
    }

    private static Settings.Columns readColumns(ConnectDataReader in) {
        return new Settings.Columns(
                Objects.requireNonNull(in.text()),
                texts(in),
                texts(in),
                Objects.requireNonNull(in.text()),
                texts(in),
                Optional.ofNullable(in.text()),
                Optional.ofNullable(in.text()),
                Optional.ofNullable(in.text()),
                Objects.requireNonNull(in.text()),
                texts(in).stream().map(Placement::parse).toList(),
                in.flag());
    }

    private static List<String> texts(ConnectDataReader in) {
        return ((List<?>) Objects.requireNonNull(in.value(null)))
                .stream().map(String.class::cast).toList();
    }
}
