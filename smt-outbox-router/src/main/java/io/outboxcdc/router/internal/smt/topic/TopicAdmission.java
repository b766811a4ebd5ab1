package io.outboxcdc.router.internal.smt.topic;

import io.outboxcdc.router.internal.smt.config.RouterOption;
import io.outboxcdc.router.internal.smt.model.DeadLetterReason;

import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Decides whether an event may create a topic. Only the connector's own topics count towards the limit, because those of consumers
 * and other services can have similar names. Thread-safe.
 */
final class TopicAdmission {

    /**
     * How many topic names are remembered, which bounds memory if the number of topics is unlimited. Further topics are checked
     * against the catalog only.
     */
    private static final int TOPICS_KEPT = 10_000;

    private static final int DEFAULT_LIMIT = 100;

    private final TopicCatalog catalog;
    private final int maxTopics;
    private final Set<String> used = new HashSet<>();

    /** The event topics that the connector wrote before the start, or has created since. */
    private final Set<String> own = new HashSet<>();

    private Set<String> existing = Set.of();
    private final Map<String, String> byCollidingName = new HashMap<>();

    TopicAdmission(String replacement, String deadLetterTopic, OptionalInt maxTopics, TopicCatalog catalog) {
        this.catalog = catalog;
        Pattern eventTopic = Pattern.compile(Arrays.stream(Topics.GROUP_REFERENCE.split(replacement, -1))
                .map(fixed -> Pattern.quote(fixed.replace("\\", "")))
                .collect(Collectors.joining(".*")));
        catalog.written().stream().filter(eventTopic.asMatchPredicate()).forEach(own::add);
        own.remove(deadLetterTopic);
        // Without fixed text in the names, the topics of the connector's other records would count.
        boolean countable =
                catalog.listsEventTopics() && !eventTopic.matcher("").matches();
        // A flood stops at the limit. A pipeline with more topics has grown without one, and may keep growing.
        int byDefault = own.size() > DEFAULT_LIMIT ? own.size() + DEFAULT_LIMIT : DEFAULT_LIMIT;
        this.maxTopics = maxTopics.orElse(countable ? byDefault : Integer.MAX_VALUE);
        used.add(deadLetterTopic);
        index(deadLetterTopic);
    }

    synchronized Optional<Topics.Refused> refusal(String topic) {
        refresh(catalog.names());
        if (existing.contains(topic) || used.contains(topic)) {
            return Optional.empty();
        }
        String other = byCollidingName.get(collidingName(topic));
        if (other != null) {
            return Optional.of(new Topics.Refused(
                    DeadLetterReason.TOPIC_COLLIDES, "the topic name and " + other + " differ only by '.' and '_'"));
        }
        return own.size() < maxTopics
                ? Optional.empty()
                : Optional.of(new Topics.Refused(
                        DeadLetterReason.TOO_MANY_TOPICS,
                        "the row needs a new topic, the connector has " + own.size() + " event topics, and "
                                + RouterOption.MAX_TOPICS.key + " is " + maxTopics));
    }

    /** Reserves the name unless it is refused. Kafka creates the topic only later. */
    synchronized Optional<Topics.Refused> reserve(String topic) {
        Optional<Topics.Refused> refusal = refusal(topic);
        if (refusal.isEmpty() && (maxTopics != Integer.MAX_VALUE || used.size() < TOPICS_KEPT)) {
            used.add(topic);
            index(topic);
            // Until Kafka has listed its topics, an old one would look new.
            boolean unlisted = catalog.listsEventTopics() && existing.isEmpty();
            if (!unlisted && !existing.contains(topic)) {
                own.add(topic);
            }
        }
        return refusal;
    }

    private void refresh(Set<String> names) {
        if (!names.equals(existing)) {
            byCollidingName.clear();
            names.forEach(this::index);
            used.forEach(this::index);
            own.removeIf(topic -> !names.contains(topic) && !used.contains(topic));
        }
        existing = names;
    }

    private void index(String topic) {
        byCollidingName.putIfAbsent(collidingName(topic), topic);
    }

    /** The broker rejects a topic whose name differs from another only by '.' and '_', because their metric names would collide. */
    private static String collidingName(String topic) {
        return topic.replace('.', '_');
    }
}
