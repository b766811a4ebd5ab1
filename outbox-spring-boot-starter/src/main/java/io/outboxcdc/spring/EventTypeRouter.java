package io.outboxcdc.spring;

import io.outboxcdc.client.inbox.ParkMessageException;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;
import org.springframework.core.log.LogFormatUtils;
import org.springframework.util.Assert;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Selects a listener's method by the topic and the {@code eventType} header, before the payload is converted. */
final class EventTypeRouter implements RecordHandler {

    record Route(EventDescriptor event, RecordHandler handler) {}

    static final String HEADER = "eventType";

    private static final Log LOG = LogFactory.getLog(EventTypeRouter.class);
    private static final int MAX_LOGGED_TYPES = 100;

    private final String listener;
    private final Map<String, List<Route>> routes;
    private final EventTopics topics;
    private final @Nullable RecordHandler fallback;
    private final OutboxProperties.Unhandled unhandled;
    private final Set<String> logged = ConcurrentHashMap.newKeySet();

    EventTypeRouter(
            String listener,
            List<Route> routes,
            EventTopics topics,
            @Nullable RecordHandler fallback,
            OutboxProperties.Unhandled unhandled) {
        this.listener = listener;
        this.routes = routes.stream()
                .collect(Collectors.groupingBy(route -> route.event().eventType()));
        this.topics = topics;
        this.fallback = fallback;
        this.unhandled = unhandled;
    }

    @Override
    public Outcome handle(ConsumerRecord<Object, Object> record) {
        Optional<String> type = eventType(record);
        Optional<Route> route = type.map(routes::get).flatMap(candidates -> select(candidates, record.topic()));
        if (route.isPresent()) {
            requireType(route.get().event(), record.value());
            return route.get().handler().handle(record);
        }
        if (fallback != null) {
            return fallback.handle(record);
        }
        // Park a record without an event type. Skipping it would discard a whole topic whose connector omits the
        // header.
        if (type.isEmpty() && record.value() != null) {
            throw new ParkMessageException("The record has no " + HEADER + " header, on which " + listener
                    + " dispatches. Set the router's event.type.header, or add a default @KafkaHandler.");
        }
        String name = LogFormatUtils.formatValue(type.orElse(""), true) + " in " + record.topic();
        if (unhandled == OutboxProperties.Unhandled.PARK) {
            throw new ParkMessageException(noHandler(name) + " Add one and retry the message, or discard it.");
        }
        if (logged.size() < MAX_LOGGED_TYPES && logged.add(name)) {
            LOG.warn(noHandler(name) + " Such messages are skipped, and counted in outbox.inbox.skipped."
                    + " To keep them, set outbox.inbox.unhandled=park.");
        }
        return Outcome.SKIPPED;
    }

    /** Startup has checked the topics that a listener names, but not those that match its pattern. */
    private Optional<Route> select(List<Route> candidates, String topic) {
        if (!topics.isKnown(topic)) {
            throw new ParkMessageException(listener + " cannot tell the record's aggregate type: "
                    + EventTopics.adviceFor(topic) + ", and retry the message.");
        }
        List<Route> matching = candidates.stream()
                .filter(route -> topics.carries(topic, route.event()))
                .toList();
        if (matching.size() > 1) {
            throw new ParkMessageException(listener + " has several handlers for the record's event type in " + topic
                    + ". Keep one, or correct " + EventTopics.PROPERTY + ", and retry the message.");
        }
        return matching.stream().findFirst();
    }

    /**
     * Checks that the payload's class matches its route. A deserializer with a default type reads every event as that class,
     * which a sealed parameter would accept.
     */
    private static void requireType(EventDescriptor expected, @Nullable Object value) {
        if (value != null) {
            EventDescriptor.of(value.getClass())
                    .ifPresent(actual -> Assert.state(
                            actual.eventType().equals(expected.eventType())
                                    && actual.aggregateType().equals(expected.aggregateType()),
                            () -> "The deserializer read event type " + expected.eventType() + " as "
                                    + actual.type().getName()
                                    + ". Remove its default type, or use StringDeserializer for this listener."));
        }
    }

    private String noHandler(String type) {
        return listener + " has no handler for event type " + type + ". It handles "
                + routes.values().stream()
                        .flatMap(List::stream)
                        .map(route -> (route.event().aggregateType() + " "
                                        + route.event().eventType())
                                .strip())
                        .sorted()
                        .toList()
                + ".";
    }

    private static Optional<String> eventType(ConsumerRecord<?, ?> record) {
        return Optional.ofNullable(record.headers().lastHeader(HEADER))
                .map(header -> header.value())
                .map(bytes -> new String(bytes, StandardCharsets.UTF_8));
    }
}
