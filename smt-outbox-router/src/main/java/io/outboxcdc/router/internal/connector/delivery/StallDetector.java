package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.sql.internal.task.TaskCode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Distinguishes a write that will never complete from a broker outage, which the producer has to wait out. Counts checks instead
 * of time, so that a worker which was suspended does not blame Kafka. Not thread-safe.
 */
final class StallDetector {

    static final Duration INTERVAL = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(StallDetector.class);
    private static final int CHECKS_WHILE_MISSING = checksUntil(TaskCode.TOPIC_MISSING);

    /** Longer than the default {@code request.timeout.ms}, after which the producer replaces a dead connection. */
    private static final int CHECKS_WHILE_AVAILABLE = checksUntil(TaskCode.TOPIC_STALLED);

    /** Two minutes. */
    private static final int CHECKS_WHILE_NEW = 24;

    private static final int CHECKS_BETWEEN_WARNINGS = 6;

    private final PendingWrites pending;
    private final Function<Set<String>, TopicHealth> kafka;
    private final Supplier<Duration> throttle;
    private final String heartbeatTopic;
    private final Map<String, Integer> missingFor = new TreeMap<>();
    private final Map<String, Integer> unansweredFor = new TreeMap<>();
    private int outageChecks;
    private int newTopicChecks;
    private long answered;
    private Duration pause = Duration.ZERO;

    StallDetector(
            PendingWrites pending,
            Function<Set<String>, TopicHealth> kafka,
            Supplier<Duration> throttle,
            String heartbeatTopic) {
        this.heartbeatTopic = heartbeatTopic;
        this.pending = pending;
        this.kafka = kafka;
        this.throttle = throttle;
    }

    /** The topic of Debezium's heartbeats, which carries no events. */
    static String heartbeatTopic(Map<String, String> connector) {
        String name = connector.getOrDefault("topic.heartbeat.name", "").strip();
        if (!name.isEmpty()) {
            return name;
        }
        return connector.getOrDefault("topic.heartbeat.prefix", "__debezium-heartbeat")
                + connector.getOrDefault("topic.delimiter", ".")
                + connector.getOrDefault("topic.prefix", "");
    }

    Optional<DeliveryException> check() {
        Set<String> stalled = pending.stalled();
        // Check all topics, not only the stalled ones: a transaction waits until the previous one has ended in each of
        // its partitions.
        TopicHealth health = stalled.isEmpty() ? new TopicHealth(Set.of(), true) : readHealth();
        outageChecks = health.available() ? 0 : outageChecks + 1;
        if (outageChecks % CHECKS_BETWEEN_WARNINGS == 1) {
            LOG.warn("Writes to {} are waiting for unavailable Kafka brokers", stalled);
        }
        List<String> missing = persisting(
                missingFor, stalled.stream().filter(health.missing()::contains).toList(), CHECKS_WHILE_MISSING);
        if (!missing.isEmpty()) {
            return Optional.of(new DeliveryException(
                    TaskCode.TOPIC_MISSING,
                    "Cannot write to " + missing + ": the topic does not exist."
                            + " Restart the task. If the connector may not create topics, create it first. "
                            + recoveryAdvice(missing)));
        }
        boolean excused = waitsForQuota() || !health.available();
        List<String> unanswered = persisting(unansweredFor, excused ? Set.of() : stalled, CHECKS_WHILE_AVAILABLE);
        if (!unanswered.isEmpty()) {
            return Optional.of(
                    new DeliveryException(
                            TaskCode.TOPIC_STALLED,
                            "Kafka is available but has acknowledged no write to " + unanswered
                                    + " for " + INTERVAL.toSeconds() * CHECKS_WHILE_AVAILABLE
                                    + " s. If a topic was deleted and recreated,"
                                    + " restart the task. Otherwise check the partition count, min.insync.replicas, max.message.bytes and quotas."));
        }
        return Optional.empty();
    }

    /** A busy broker can take long to learn of a topic that the controller has created. That counts as an outage. */
    private TopicHealth readHealth() {
        TopicHealth health = kafka.apply(pending.topics());
        newTopicChecks = health.missing().stream().anyMatch(pending::isNew) ? newTopicChecks + 1 : 0;
        return newTopicChecks > 0 && newTopicChecks <= CHECKS_WHILE_NEW ? TopicHealth.OUTAGE : health;
    }

    /** A broker enforces a quota by asking each connection for a pause, which can last minutes. The longest counts. */
    private boolean waitsForQuota() {
        long before = answered;
        answered = pending.answered();
        Duration announced = answered > before ? throttle.get() : Duration.ZERO;
        pause = pause.minus(INTERVAL).compareTo(announced) > 0 ? pause.minus(INTERVAL) : announced;
        return pause.compareTo(Duration.ZERO) > 0;
    }

    /** A topic that this task has not written may be new, or may have been deleted with the events of an earlier task. */
    private String recoveryAdvice(List<String> missing) {
        List<String> forEvents =
                missing.stream().filter(topic -> !topic.equals(heartbeatTopic)).toList();
        if (forEvents.isEmpty()) {
            return "It carries only heartbeats, so no event is lost.";
        }
        return forEvents.stream().anyMatch(pending::hasAnswered)
                ? "Then run outboxctl slot recover to replay the events that it contained."
                : "A new topic needs nothing else. If it was deleted with events in it, see docs/how-to/recover-and-fail-over.md#recover-a-slot.";
    }

    private static List<String> persisting(Map<String, Integer> streaks, Collection<String> topics, int checks) {
        streaks.keySet().retainAll(topics);
        topics.forEach(topic -> streaks.merge(topic, 1, Integer::sum));
        return streaks.entrySet().stream()
                .filter(streak -> streak.getValue() >= checks)
                .map(Map.Entry::getKey)
                .toList();
    }

    private static int checksUntil(TaskCode failure) {
        return (int) failure.failsAfter().orElseThrow().dividedBy(INTERVAL);
    }
}
