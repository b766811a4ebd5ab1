package io.outboxcdc.cli.verify;

import io.outboxcdc.cli.topics.EventTopics;
import io.outboxcdc.cli.topics.HeaderText;
import org.apache.kafka.common.TopicPartition;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.function.BiConsumer;

/** The events and dead letters that a {@code read_committed} consumer finds in their topics. Not thread-safe. */
public final class Arrivals {

    /** A producer's default {@code transaction.timeout.ms}, and the time that a broker takes to notice. */
    private static final Duration OPEN_TRANSACTIONS = Duration.ofSeconds(75);

    private final Properties client;
    private final EventTopics eventTopics;
    private final VerifyProgress progress;

    /** In these topics of the Kafka that the client properties name. */
    public Arrivals(Properties client, EventTopics eventTopics, VerifyProgress progress) {
        this.client = client;
        this.eventTopics = eventTopics;
        this.progress = progress;
    }

    /**
     * Hands over what has arrived since then, and some of what came earlier; an id may come more than once.
     *
     * @return the names of the event topics that were read, sorted
     * @throws CannotVerifyException when Kafka cannot be read, or a producer's transaction does not end
     */
    public List<String> since(Instant since, BiConsumer<String, Boolean> idAndDelivered) throws InterruptedException {
        try (Topics topics = Topics.connect(client, eventTopics, false)) {
            // Transactions are waited for in the partitions that this has found.
            topics.ends();
            awaitTransactions(topics);
            Map<TopicPartition, Long> ends = topics.ends();
            topics.read(
                    topics.from(since.minus(Retention.CLOCKS), ends),
                    ends,
                    (record, position) -> HeaderText.of(record.headers(), HeaderText.ID)
                            .ifPresent(id -> idAndDelivered.accept(
                                    id, !eventTopics.deadLetters().contains(record.topic()))),
                    progress);
            return topics.names().stream()
                    .filter(name -> !eventTopics.deadLetters().contains(name))
                    .sorted()
                    .toList();
        }
    }

    /** What each topic may have removed. Of the {@code expected} topics, those that ACLs hide count as wholly unreadable. */
    public Map<String, TopicCleanup> cleanup(Set<String> expected) throws InterruptedException {
        try (Topics topics = Topics.connect(client, eventTopics, false)) {
            topics.ends();
            Instant now = Instant.now();
            Map<String, TopicCleanup> cleanup = TopicRetention.cleanup(topics, now);
            for (String topic : expected) {
                if (eventTopics.contains(topic) && !cleanup.containsKey(topic) && topics.isHidden(topic)) {
                    cleanup.put(
                            topic,
                            new TopicCleanup(TopicCleanup.Compaction.UNKNOWN, Optional.of(now.plus(Retention.CLOCKS))));
                }
            }
            return cleanup;
        }
    }

    private void awaitTransactions(Topics topics) throws InterruptedException {
        Set<TopicPartition> open = topics.awaitTransactions(OPEN_TRANSACTIONS, progress);
        if (!open.isEmpty()) {
            throw new CannotVerifyException("A producer's transaction is open in " + open
                    + " and hides later records. If it does not end, run kafka-transactions.sh find-hanging.");
        }
    }
}
