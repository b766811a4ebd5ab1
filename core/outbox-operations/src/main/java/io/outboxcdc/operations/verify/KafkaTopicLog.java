package io.outboxcdc.operations.verify;

import io.outboxcdc.admin.internal.kafka.KafkaClients;
import io.outboxcdc.admin.kafka.TopicScanner;
import io.outboxcdc.admin.kafka.TopicScanner.Range;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.operations.ProgressLog;
import io.outboxcdc.operations.topic.EventTopics;
import io.outboxcdc.operations.topic.TopicLog;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

import java.io.PrintWriter;
import java.io.Writer;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Reads Kafka's committed records. Use an instance briefly, because it does not forget deleted partitions. */
public final class KafkaTopicLog implements TopicLog {

    private static final Duration TRANSACTION_WAIT = Duration.ofSeconds(20);

    private final PipelineTopics topics;
    private final Duration transactionWait;
    private final ProgressLog progress;

    public KafkaTopicLog(Map<String, String> client, Pipeline pipeline) {
        this(TopicScanner.headersOnly(client, false), EventTopics.of(pipeline));
    }

    /** Closing the log closes the scanner. */
    public KafkaTopicLog(TopicScanner kafka, EventTopics topics) {
        this(kafka, topics, TRANSACTION_WAIT, new ProgressLog(new PrintWriter(Writer.nullWriter())));
    }

    public KafkaTopicLog(TopicScanner kafka, EventTopics topics, Duration transactionWait, ProgressLog progress) {
        this.topics = new PipelineTopics(kafka, topics, false);
        this.transactionWait = transactionWait;
        this.progress = progress;
    }

    @Override
    public Set<String> topics() {
        return topics.kafka().topics();
    }

    @Override
    public boolean isHidden(String topic) {
        return topics.isHidden(topic);
    }

    @Override
    public List<Range> ranges() throws InterruptedException {
        awaitTransactions(topic -> true);
        return topics.kafka().ranges(topics.names());
    }

    @Override
    public void awaitTransactions(Predicate<String> awaited) throws InterruptedException {
        Set<TopicPartition> open = topics.awaitTransactions(awaited, transactionWait, progress);
        if (!open.isEmpty()) {
            throw new CannotVerifyException(
                    "a producer's transaction is open in " + open.iterator().next()
                            + " and hides later records; if it does not end, run kafka-transactions.sh find-hanging");
        }
    }

    @Override
    public List<Range> ranges(Set<String> names) {
        return topics.kafka().ranges(names);
    }

    @Override
    public List<Range> since(List<Range> ranges, Instant time) {
        return topics.since(ranges, time);
    }

    @Override
    public Map<String, Config> configs(Set<String> names) throws InterruptedException {
        return KafkaClients.configs(topics.kafka().admin(), ConfigResource.Type.TOPIC, names);
    }

    @Override
    public Map<TopicPartition, Instant> oldest(Set<TopicPartition> partitions) {
        Map<TopicPartition, Instant> times = new HashMap<>();
        topics.kafka()
                .firstSince(partitions, 0)
                .forEach((partition, first) -> times.put(partition, Instant.ofEpochMilli(first.timestamp())));
        return times;
    }

    @Override
    public void read(List<Range> ranges, TopicScanner.Batches<ConsumerRecord<byte[], byte[]>> batches)
            throws SQLException {
        topics.kafka().read(ranges, batches);
    }

    @Override
    public void close() {
        topics.close();
    }
}
