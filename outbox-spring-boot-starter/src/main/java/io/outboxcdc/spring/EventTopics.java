package io.outboxcdc.spring;

import org.springframework.kafka.config.KafkaListenerEndpoint;
import org.springframework.kafka.support.TopicPartitionOffset;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells which of a listener's topics carry which events. Only its topic shows a record's aggregate type.
 *
 * @param configured the application's own topic names, by aggregate type
 * @param topics empty if the listener subscribes to a pattern
 * @param aggregateTypes those that the listener's events name
 */
record EventTopics(Map<String, Pattern> configured, Set<String> topics, Set<String> aggregateTypes) {

    static final String PROPERTY = "outbox.inbox.topics";

    /** Precedes the aggregate type in the router's topic names. */
    private static final String INFIX = ".event.";

    static EventTopics of(KafkaListenerEndpoint endpoint, Map<String, Pattern> configured) {
        Stream<String> assigned = Stream.ofNullable(endpoint.getTopicPartitionsToAssign())
                .flatMap(Stream::of)
                .map(TopicPartitionOffset::getTopic);
        return new EventTopics(
                configured,
                Stream.concat(Stream.ofNullable(endpoint.getTopics()).flatMap(Collection::stream), assigned)
                        .collect(Collectors.toSet()),
                ListenerMethod.of(endpoint).stream()
                        .flatMap(ListenerMethod::events)
                        .map(EventDescriptor::aggregateType)
                        .filter(type -> !type.isEmpty())
                        .collect(Collectors.toSet()));
    }

    boolean carries(String topic, EventDescriptor event) {
        String type = event.aggregateType();
        if (type.isEmpty()) {
            return true;
        }
        if (!showsAggregateType(topic)) {
            return hasOneSource();
        }
        Pattern own = configured.get(type);
        return topic.equals(type)
                || topic.endsWith(INFIX + type)
                || (own != null && own.matcher(topic).matches());
    }

    /** Whether {@link #carries} can be trusted for this topic. */
    boolean isKnown(String topic) {
        return showsAggregateType(topic) || hasOneSource();
    }

    static String adviceFor(String topic) {
        return "set " + PROPERTY + ".TYPE=" + topic + " for each aggregate type in that topic";
    }

    /** Adds what could give a method the events of another aggregate type, or hide its own. */
    void check(List<ListenerMethod> methods, Set<String> problems) {
        List<String> unknown = topics.stream().filter(topic -> !isKnown(topic)).toList();
        if (!unknown.isEmpty() && !aggregateTypes.isEmpty()) {
            unknown.forEach(topic -> problems.add(adviceFor(topic)));
            return;
        }
        List<EventDescriptor> events =
                methods.stream().flatMap(ListenerMethod::events).toList();
        for (int i = 0; i < events.size(); i++) {
            EventDescriptor event = events.get(i);
            if (event.aggregateType().isEmpty() && topics.size() != 1) {
                problems.add("set aggregateType in the @AggregateEvent of "
                        + event.type().getName() + ", because the listener reads several topics");
            }
            if (events.subList(0, i).stream().anyMatch(earlier -> areAlike(earlier, event))) {
                problems.add("keep only one handler and one class for event type '" + event.eventType() + "'");
            }
        }
        for (ListenerMethod method : methods) {
            if (!topics.isEmpty() && method.events().noneMatch(this::isRead)) {
                method.events()
                        .forEach(event -> problems.add("add the topic of aggregate type '" + event.aggregateType()
                                + "', or name it in " + PROPERTY + "." + event.aggregateType()));
            }
        }
    }

    private boolean isRead(EventDescriptor event) {
        return topics.stream().anyMatch(topic -> carries(topic, event));
    }

    private boolean areAlike(EventDescriptor one, EventDescriptor other) {
        return one.eventType().equals(other.eventType())
                && (one.aggregateType().equals(other.aggregateType())
                        || topics.stream().anyMatch(topic -> carries(topic, one) && carries(topic, other)));
    }

    private boolean showsAggregateType(String topic) {
        return topic.contains(INFIX)
                || aggregateTypes.contains(topic)
                || configured.values().stream()
                        .anyMatch(pattern -> pattern.matcher(topic).matches());
    }

    /** A listener with one topic and one aggregate type has stated that they belong together. */
    private boolean hasOneSource() {
        return topics.size() == 1 && aggregateTypes.size() <= 1;
    }
}
