package io.outboxcdc.spring;

import io.outboxcdc.client.inbox.ParkMessageException;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;
import org.springframework.core.log.LogFormatUtils;
import org.springframework.util.Assert;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/** Selects a listener's method by the {@code eventType} header, before the payload is converted. */
final class EventTypeRouter implements RecordHandler {

    static final String HEADER = "eventType";

    private static final Log LOG = LogFactory.getLog(EventTypeRouter.class);
    private static final int MAX_LOGGED_TYPES = 100;

    private final String listener;
    private final Map<String, RecordHandler> routes;
    private final @Nullable RecordHandler fallback;
    private final OutboxProperties.Unhandled unhandled;
    private final Set<String> logged = ConcurrentHashMap.newKeySet();

    EventTypeRouter(
            String listener,
            Map<String, RecordHandler> routes,
            @Nullable RecordHandler fallback,
            OutboxProperties.Unhandled unhandled) {
        this.listener = listener;
        this.routes = Map.copyOf(routes);
        this.fallback = fallback;
        this.unhandled = unhandled;
    }

    @Override
    public Outcome handle(ConsumerRecord<Object, Object> record) {
        Optional<String> type = eventType(record);
        RecordHandler route = type.map(routes::get).orElse(fallback);
        if (route != null) {
            type.filter(routes::containsKey).ifPresent(name -> requireType(name, record.value()));
            return route.handle(record);
        }
        // Park a record without an event type. Skipping it would discard a whole topic whose connector omits the
        // header.
        if (type.isEmpty() && record.value() != null) {
            throw new ParkMessageException("The record has no " + HEADER + " header, on which " + listener
                    + " dispatches. Set the router's event.type.header, or add a default @KafkaHandler.");
        }
        String name = printable(type.orElse(""));
        if (unhandled == OutboxProperties.Unhandled.PARK) {
            throw new ParkMessageException(noHandler(name) + " Add one and retry the message, or discard it.");
        }
        if (logged.size() < MAX_LOGGED_TYPES && logged.add(name)) {
            LOG.warn(noHandler(name) + " Such messages are skipped, and counted in outbox.inbox.skipped."
                    + " To keep them, set outbox.inbox.unhandled=park.");
        }
        return Outcome.SKIPPED;
    }

    /**
     * Checks that the payload's class matches its event type. A deserializer with a default type reads every event as that class,
     * which a sealed parameter would accept.
     */
    private static void requireType(String eventType, @Nullable Object value) {
        if (value != null) {
            EventDescriptor.of(value.getClass())
                    .ifPresent(actual -> Assert.state(
                            actual.eventType().equals(eventType),
                            () -> "The deserializer read event type " + eventType + " as "
                                    + actual.type().getName()
                                    + ". Remove its default type, or use StringDeserializer for this listener."));
        }
    }

    private String noHandler(String type) {
        return listener + " has no handler for event type " + type + ", only for " + new TreeSet<>(routes.keySet())
                + ".";
    }

    /** For a method that does not dispatch: warns once, when it receives a second event type. */
    static RecordHandler warningOfMixedTypes(ListenerMethod method, RecordHandler handler) {
        AtomicReference<String> first = new AtomicReference<>();
        AtomicBoolean warned = new AtomicBoolean();
        return record -> {
            eventType(record).filter(type -> record.value() != null).ifPresent(type -> {
                String earlier = first.compareAndExchange(null, type);
                if (earlier != null && !earlier.equals(type) && !warned.getAndSet(true)) {
                    LOG.warn("The listener " + method + " reads the event types " + printable(earlier) + " and "
                            + printable(type) + " as " + method.payload()
                            + ". Annotate that class with @AggregateEvent to receive only its own type.");
                }
            });
            return handler.handle(record);
        };
    }

    private static Optional<String> eventType(ConsumerRecord<?, ?> record) {
        return Optional.ofNullable(record.headers().lastHeader(HEADER))
                .map(header -> header.value())
                .map(bytes -> new String(bytes, StandardCharsets.UTF_8));
    }

    private static String printable(String type) {
        return LogFormatUtils.formatValue(type, true);
    }
}
