package io.outboxcdc.operations.redrive;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.pipeline.deadletter.DeadLetter;
import io.outboxcdc.pipeline.kafka.RecordText;
import io.outboxcdc.pipeline.model.ColumnRole;
import io.outboxcdc.pipeline.model.ConnectorSettings;
import io.outboxcdc.pipeline.postgres.catalog.CatalogTable.Column;

import java.time.Instant;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;

/** The row in a dead letter's value, with Debezium's representation of each column. */
public record LetterRow(MappedTable table, ObjectNode values) {

    private static final String OMITTED = "_omitted_bytes";
    private static final ObjectMapper JSON =
            new ObjectMapper().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

    /** Has no columns if the value is not a JSON object. */
    public static LetterRow of(DeadLetter letter, MappedTable table) {
        try {
            return new LetterRow(
                    table,
                    JSON.readTree(RecordText.of(letter.record().value())) instanceof ObjectNode row
                            ? row
                            : JSON.createObjectNode());
        } catch (JsonProcessingException notJson) {
            return new LetterRow(table, JSON.createObjectNode());
        }
    }

    String text(ColumnRole role) {
        return values.path(table.column(role).name()).asText("");
    }

    boolean omits(ColumnRole role) {
        return values.has(table.column(role).name() + OMITTED);
    }

    /**
     * The row as a JSON object of values in PostgreSQL's input syntax, without generated columns and those in {@code corrected}.
     * Empty if the dead letter omitted a required value, or a value cannot be converted.
     */
    Optional<String> restored(Set<String> corrected, ConnectorSettings connector) {
        ObjectNode row = JSON.createObjectNode();
        for (Column column : table.columns().values()) {
            JsonNode value = values.path(column.name());
            if (corrected.contains(column.name()) || column.generated()) {
                continue;
            }
            if (values.has(column.name() + OMITTED)
                    || (value.isMissingNode() && column.equals(table.column(ColumnRole.PAYLOAD)))) {
                return Optional.empty();
            }
            if (value.isNull()) {
                row.putNull(column.name());
            } else if (!value.isMissingNode()) {
                Optional<String> input = input(column, value, connector).filter(text -> text.indexOf(0) < 0);
                if (input.isEmpty()) {
                    return Optional.empty();
                }
                row.put(column.name(), input.get());
            }
        }
        return Optional.of(row.toString());
    }

    private static Optional<String> input(Column column, JsonNode value, ConnectorSettings connector) {
        if (column.type().equals("bytea")) {
            return bytes(value.asText(), connector.keyword("binary.handling.mode", "bytes"));
        }
        if (value.isIntegralNumber() && column.type().equals("date")) {
            return Optional.of(LocalDate.ofEpochDay(value.asInt()).toString());
        }
        if (value.isIntegralNumber() && column.type().startsWith("timestamp")) {
            // The unit depends on the column's precision and the connector's mode. Magnitudes tell them apart for times
            // after 1973.
            long time = value.asLong();
            ChronoUnit unit = time < 100_000_000_000_000L
                    ? ChronoUnit.MILLIS
                    : time < 100_000_000_000_000_000L ? ChronoUnit.MICROS : ChronoUnit.NANOS;
            return time < 100_000_000_000L
                    ? Optional.empty()
                    : Optional.of(Instant.EPOCH.plus(time, unit).toString());
        }
        boolean verbatim =
                "SBNEI".indexOf(column.category()) >= 0 || column.type().matches("uuid|jsonb?|xml|date|timestamp.*");
        return verbatim && value.isValueNode() ? Optional.of(value.asText()) : Optional.empty();
    }

    private static Optional<String> bytes(String text, String mode) {
        try {
            return Optional.of("\\x"
                    + (mode.equals("hex")
                            ? text
                            : HexFormat.of()
                                    .formatHex(Base64.getDecoder()
                                            .decode(text.replace('-', '+').replace('_', '/')))));
        } catch (IllegalArgumentException notBase64) {
            return Optional.empty();
        }
    }
}
