package io.outboxcdc.client.outbox;

import io.outboxcdc.client.outbox.internal.StorableText;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Rejects, before the insert, what the router would dead-letter, drop or alter. It applies the rules of the router and of
 * sql/15_event_rules.sql. It also rejects text that PostgreSQL cannot store.
 */
record EventChecks(int maxRecordBytes) {

    /** Kafka allows 249 characters, of which "outbox.event." takes 13. */
    private static final int TYPE_LENGTH = 236;

    private static final Pattern LEGAL_TYPE = Pattern.compile("[a-zA-Z0-9._-]+");
    private static final Set<String> RESERVED_HEADERS = Set.of("id", "eventtype");
    private static final Set<String> RESERVED_PREFIXES = Set.of("outbox.", "__debezium.");

    /** Returns all of a row's problems; empty if it can be published. */
    List<String> problems(OutboxRow row) {
        List<String> problems = new ArrayList<>();
        if (row.id().equals(OutboxEvent.NIL)) {
            problems.add("the id is null or the nil UUID; set a unique id, or omit withId");
        }
        aggregateType(row.aggregateType()).ifPresent(problems::add);
        aggregateId(row.aggregateId()).ifPresent(problems::add);
        row.eventType().flatMap(type -> text("the event type", type)).ifPresent(problems::add);
        if (row.eventType().filter(String::isBlank).isPresent()) {
            problems.add("the event type is null or blank; set a type, or omit withEventType");
        }
        row.payloadText().flatMap(text -> text("the payload", text)).ifPresent(problems::add);
        row.headers().forEach((name, value) -> header(name, value).ifPresent(problems::add));
        long size = row.estimatedBytes();
        if (size > maxRecordBytes) {
            problems.add("key, payload and headers take about " + size + " bytes, but the record limit is "
                    + maxRecordBytes + "; store the content elsewhere and send a reference to it");
        }
        return problems;
    }

    /** Rejects a null payload, which would otherwise be published as a tombstone or as JSON null by mistake. */
    static Optional<String> payload(Payload payload) {
        Object content = switch (payload) {
            case Payload.Value(Object object) -> object;
            case Payload.Text(String text) -> text;
            case Payload.Bytes(byte[] bytes) -> bytes;
            case Payload.None none -> none;
        };
        return content == null
                ? Optional.of(
                        "the payload is null; omit it for a tombstone, or use withPayloadText(\"null\") for JSON null")
                : Optional.empty();
    }

    private static Optional<String> aggregateId(String id) {
        if (id == null || id.isBlank()) {
            return Optional.of("the aggregate id is " + (id == null ? "null" : "blank")
                    + "; it is required as the record key, which keeps the aggregate's events in order");
        }
        return text("the aggregate id", id);
    }

    private static Optional<String> aggregateType(String type) {
        if (type == null) {
            return Optional.of("the aggregate type is null; it is required for the topic name");
        }
        if (type.length() > TYPE_LENGTH) {
            return Optional.of("the aggregate type has " + type.length()
                    + " characters, but the limit in a topic name is " + TYPE_LENGTH);
        }
        if (!LEGAL_TYPE.matcher(type).matches() || type.equals(".") || type.equals("..")) {
            return Optional.of(
                    "the aggregate type '" + type + "' is not valid in a topic name; use letters a-z and A-Z, digits,"
                            + " '.', '_' and '-', but not '.' or '..' alone");
        }
        return Optional.empty();
    }

    static Optional<String> header(String name, Object value) {
        if (name == null || name.isEmpty()) {
            return Optional.of("a header has no name");
        }
        String lowerCase = name.toLowerCase(Locale.ROOT);
        if (RESERVED_HEADERS.contains(lowerCase) || RESERVED_PREFIXES.stream().anyMatch(lowerCase::startsWith)) {
            return Optional.of("the header name '" + name + "' is reserved (id, eventType, outbox.*, __debezium.*)");
        }
        if (value == null) {
            return Optional.of("the header '" + name + "' is null; omit headers that have no value");
        }
        boolean number = value instanceof Number;
        boolean finite = !(number && Double.isNaN(((Number) value).doubleValue()))
                && !(value instanceof Double decimal && decimal.isInfinite())
                && !(value instanceof Float decimal && decimal.isInfinite());
        if (!(number || value instanceof Boolean || value instanceof CharSequence) || !finite) {
            return Optional.of("the header '" + name + "' is a "
                    + value.getClass().getSimpleName() + "; use text, a finite number or a boolean");
        }
        return text("the header name", name).or(() -> text("the header '" + name + "'", value.toString()));
    }

    private static Optional<String> text(String what, String text) {
        return StorableText.problem(text).map(problem -> what + " " + problem);
    }
}
