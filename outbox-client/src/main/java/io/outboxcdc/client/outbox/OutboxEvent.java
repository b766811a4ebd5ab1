package io.outboxcdc.client.outbox;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/**
 * An immutable event. It is validated, also for nulls, when it is appended.
 *
 * <pre>{@code
 * OutboxEvent.of("order", "42").withEventType("OrderPlaced").withPayload(order).withHeader("tenant", "acme")
 * }</pre>
 *
 * @param id the id on which consumers deduplicate; generated if empty
 * @param aggregateType selects the topic, {@code outbox.event.<aggregateType>}
 * @param aggregateId the record key, within which events keep their order
 * @param eventType the {@code eventType} header
 * @param payload the record value
 * @param headers Kafka headers, whose values are text, numbers or booleans
 */
public record OutboxEvent(
        Optional<UUID> id,
        String aggregateType,
        String aggregateId,
        Optional<String> eventType,
        Payload payload,
        Map<String, Object> headers) {

    /** Replaces an id that was passed as null, so that validation can report it. */
    static final UUID NIL = new UUID(0, 0);

    public OutboxEvent {
        // Map.copyOf would throw a NullPointerException that does not name the header.
        headers = Collections.unmodifiableMap(new LinkedHashMap<>(headers));
    }

    /** An event without id, type and headers, and with {@link Payload#NONE}. */
    public static OutboxEvent of(String aggregateType, String aggregateId) {
        return new OutboxEvent(Optional.empty(), aggregateType, aggregateId, Optional.empty(), Payload.NONE, Map.of());
    }

    /**
     * A copy with this id, for example to retry a transaction. An unpartitioned outbox rejects a duplicate id. A
     * partitioned one accepts it, and the consumer's inbox skips the second event.
     */
    public OutboxEvent withId(UUID newId) {
        return new OutboxEvent(
                Optional.of(Objects.requireNonNullElse(newId, NIL)),
                aggregateType,
                aggregateId,
                eventType,
                payload,
                headers);
    }

    /** A copy with this event type. */
    public OutboxEvent withEventType(String newType) {
        String type = Objects.requireNonNullElse(newType, "");
        return new OutboxEvent(id, aggregateType, aggregateId, Optional.of(type), payload, headers);
    }

    /** A copy whose payload is this object, serialized as JSON when appended. It must not be null. */
    public OutboxEvent withPayload(Object object) {
        return with(new Payload.Value(object));
    }

    /** A copy whose payload is serialized text, usually JSON. */
    public OutboxEvent withPayloadText(String text) {
        return with(new Payload.Text(text));
    }

    /** A copy with bytes as payload. */
    public OutboxEvent withPayloadBytes(byte[] bytes) {
        return with(new Payload.Bytes(bytes));
    }

    /**
     * A copy with one more header.
     *
     * @param value text, a number or a boolean
     */
    public OutboxEvent withHeader(String name, Object value) {
        Map<String, Object> more = new LinkedHashMap<>(headers);
        more.put(name, value);
        return new OutboxEvent(id, aggregateType, aggregateId, eventType, payload, more);
    }

    private OutboxEvent with(Payload newPayload) {
        return new OutboxEvent(id, aggregateType, aggregateId, eventType, newPayload, headers);
    }

    /** Omits payload and headers, so it is safe to log. */
    @Override
    public String toString() {
        return "OutboxEvent[id=" + id.map(UUID::toString).orElse("new") + ", aggregateType=" + aggregateType
                + ", aggregateId=" + aggregateId + ", eventType=" + eventType.orElse("none") + "]";
    }
}
