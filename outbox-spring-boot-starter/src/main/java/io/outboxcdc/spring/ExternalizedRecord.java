package io.outboxcdc.spring;

import io.outboxcdc.client.outbox.OutboxEvent;
import io.outboxcdc.client.outbox.Payload;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** An event as Modulith's configuration has routed and mapped it. */
record ExternalizedRecord(String target, @Nullable Object key, Payload payload, Map<String, Object> headers) {
    /** The routing target becomes the aggregate type, and the routing key the aggregate id. */
    OutboxEvent toEvent(Class<?> type) {
        String subject = "Cannot publish " + type.getName() + ": its routing key";
        if (key == null) {
            throw new IllegalArgumentException(subject + " is missing or null, but the outbox orders events by key."
                    + " Add one, as in @Externalized(\"order::#{orderId}\").");
        }
        Map<String, Object> values = new LinkedHashMap<>(headers);
        values.values().removeIf(Objects::isNull);
        values.replaceAll((name, value) -> storable(value));
        // The router writes this header from the event type.
        String eventType = Objects.toString(
                values.remove(EventTypeRouter.HEADER),
                EventDescriptor.of(type).map(EventDescriptor::eventType).orElse(type.getSimpleName()));
        return new OutboxEvent(
                Optional.empty(), target, AggregateIds.text(key, subject), Optional.of(eventType), payload, values);
    }

    /** Values such as a UUID, an enum or a time become text. The writer refuses those without a text form. */
    private static Object storable(Object value) {
        boolean json = value instanceof Number || value instanceof Boolean;
        return !json && ClassUtils.isSimpleValueType(value.getClass()) ? value.toString() : value;
    }
}
