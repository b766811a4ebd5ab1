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

/** Decides whether an event may create a topic, given the cluster's topics and those used since the start. Thread-safe. */
final class TopicAdmission {

    /**
     * How many topic names are remembered, which bounds memory if the number of topics is unlimited. Further topics are checked
     * against the catalog only.
     */
    private static final int TOPICS_KEPT = 10_000;

    private static final int DEFAULT_LIMIT = 100;

    private final TopicCatalog catalog;
    private final Pattern eventTopic;
    private final String deadLetterTopic;
    private int maxTopics;
    private boolean awaitsDefault;
    private final Set<String> used = new HashSet<>();

    private Set<String> existing = Set.of();
    private final Map<String, String> byCollidingName = new HashMap<>();
    private int eventTopics;

    TopicAdmission(String replacement, String deadLetterTopic, OptionalInt maxTopics, TopicCatalog catalog) {
        this.catalog = catalog;
        this.eventTopic = Pattern.compile(Arrays.stream(Topics.GROUP_REFERENCE.split(replacement, -1))
                .map(fixed -> Pattern.quote(fixed.replace("\\", "")))
                .collect(Collectors.joining(".*")));
        this.deadLetterTopic = deadLetterTopic;
        this.maxTopics = maxTopics.orElse(Integer.MAX_VALUE);
        // Without fixed text in the names, every topic of the cluster would count.
        awaitsDefault = maxTopics.isEmpty()
                && catalog.listsEventTopics()
                && !eventTopic.matcher("").matches();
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
        return eventTopics < maxTopics
                ? Optional.empty()
                : Optional.of(new Topics.Refused(
                        DeadLetterReason.TOO_MANY_TOPICS,
                        "the row needs a new topic, there are " + eventTopics + " event topics, and "
                                + RouterOption.MAX_TOPICS.key + " is " + maxTopics));
    }

    /** Reserves the name unless it is refused. Kafka creates the topic only later. */
    synchronized Optional<Topics.Refused> reserve(String topic) {
        Optional<Topics.Refused> refusal = refusal(topic);
        if (refusal.isEmpty() && (maxTopics != Integer.MAX_VALUE || used.size() < TOPICS_KEPT)) {
            used.add(topic);
            index(topic);
        }
        return refusal;
    }

    private void refresh(Set<String> names) {
        if (!names.equals(existing)) {
            byCollidingName.clear();
            eventTopics = 0;
            names.forEach(this::index);
            used.forEach(this::index);
            if (awaitsDefault) {
                // A flood stops at the limit. A pipeline with more topics has grown without one, and may keep growing.
                maxTopics = eventTopics > DEFAULT_LIMIT ? eventTopics + DEFAULT_LIMIT : DEFAULT_LIMIT;
                awaitsDefault = false;
            }
        }
        existing = names;
    }

    private void index(String topic) {
        if (byCollidingName.putIfAbsent(collidingName(topic), topic) == null
                && !topic.equals(deadLetterTopic)
                && eventTopic.matcher(topic).matches()) {
            eventTopics++;
        }
    }

    /** The broker rejects a topic whose name differs from another only by '.' and '_', because their metric names would collide. */
    private static String collidingName(String topic) {
        return topic.replace('.', '_');
    }
}
