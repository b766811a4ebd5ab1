package io.outboxcdc.operations.verify;

import io.outboxcdc.admin.internal.kafka.KafkaClients;
import io.outboxcdc.admin.kafka.TopicScanner;
import io.outboxcdc.admin.model.Destination;
import io.outboxcdc.operations.ProgressLog;
import io.outboxcdc.operations.topic.EventTopics;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;

/** The events and dead letters that a {@code read_committed} consumer finds in their topics. Not thread-safe. */
public record PublishedIds(Properties client, EventTopics eventTopics, ProgressLog progress) {

    /** A producer's default {@code transaction.timeout.ms}, and the time that a broker takes to notice. */
    private static final Duration OPEN_TRANSACTIONS = Duration.ofSeconds(75);

    /**
     * Passes on the records, without keys and values, since a time, possibly with earlier ones and duplicates. Returns the event topics that were read.
     *
     * @throws CannotVerifyException if Kafka cannot be read, or a producer's transaction does not end
     */
    public List<String> since(Instant since, TopicScanner.Batches<ConsumerRecord<byte[], byte[]>> batches)
            throws SQLException, InterruptedException {
        try (PipelineTopics topics = new PipelineTopics(client, eventTopics, false)) {
            awaitTransactions(topics);
            topics.read(Optional.of(since.minus(Retention.CLOCK_SKEW)), progress, batches);
            return topics.names().stream()
                    .filter(name -> !Destination.matches(eventTopics.deadLetters(), name))
                    .sorted()
                    .toList();
        } catch (KafkaException e) {
            throw new CannotVerifyException(KafkaClients.failure(client, e), e);
        }
    }

    /** What each topic may have removed. Of the {@code expected} topics, those that ACLs hide count as wholly unreadable. */
    public Map<String, TopicCleanup> cleanup(Set<String> expected) throws InterruptedException {
        try (PipelineTopics topics = new PipelineTopics(client, eventTopics, false)) {
            topics.ends();
            Instant now = Instant.now();
            Map<String, TopicCleanup> cleanup = TopicRetention.cleanup(topics, now);
            for (String topic : expected) {
                if (topic.contains("*")) {
                    topics.names().stream()
                            .filter(name -> Destination.matches(List.of(topic), name))
                            .forEach(name -> cleanup.merge(
                                    topic, cleanup.getOrDefault(name, TopicCleanup.NONE), TopicCleanup::or));
                } else if (eventTopics.contains(topic) && !cleanup.containsKey(topic) && topics.isHidden(topic)) {
                    cleanup.put(
                            topic,
                            new TopicCleanup(
                                    TopicCleanup.Compaction.UNKNOWN, Optional.of(now.plus(Retention.CLOCK_SKEW))));
                }
            }
            return cleanup;
        } catch (KafkaException e) {
            throw new CannotVerifyException(KafkaClients.failure(client, e), e);
        }
    }

    private void awaitTransactions(PipelineTopics topics) throws InterruptedException {
        Set<TopicPartition> open = topics.awaitTransactions(OPEN_TRANSACTIONS, progress);
        if (!open.isEmpty()) {
            throw new CannotVerifyException("A producer's transaction is open in " + open
                    + " and hides later records. If it does not end, run kafka-transactions.sh find-hanging.");
        }
    }
}
