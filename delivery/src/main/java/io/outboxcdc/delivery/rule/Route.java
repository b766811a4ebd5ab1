package io.outboxcdc.delivery.rule;

import io.outboxcdc.pipeline.model.Destination;

import java.util.Map;
import java.util.Set;

/**
 * Where the events of an aggregate type go.
 *
 * @param topics the expected topics, in which {@code *} stands for any text; empty if the router rejects the type
 * @param exact false if an event may also be in any other searched topic
 * @param facts what the set-up says about every row of the type
 */
public record Route(String type, Set<String> topics, boolean exact, Map<Fact, String> facts) {

    public boolean expects(String topic) {
        return Destination.matches(topics, topic);
    }

    /** Whether a record in this topic proves a delivery. A copy elsewhere, as in a consumer's retry topic, does not. */
    public boolean accepts(String topic) {
        return !exact || expects(topic);
    }

    /** Whether the route has topics, and none of them is among the existing ones. */
    public boolean hasNoTopicIn(Set<String> existing) {
        return !topics.isEmpty() && existing.stream().noneMatch(this::expects);
    }
}
