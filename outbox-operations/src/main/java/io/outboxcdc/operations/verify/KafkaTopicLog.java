package io.outboxcdc.operations.verify;

import io.outboxcdc.admin.internal.kafka.KafkaClients;
import io.outboxcdc.admin.kafka.TopicScanner;
import io.outboxcdc.admin.kafka.TopicScanner.Range;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.operations.ProgressLog;
import io.outboxcdc.operations.topic.EventTopics;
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

/** Reads Kafka's committed records. Use an instance briefly, because it does not forget deleted partitions. */
public final class KafkaTopicLog implements TopicLog {

    private static final Duration TRANSACTION_WAIT = Duration.ofSeconds(20);

    private final PipelineTopics topics;

    public KafkaTopicLog(Map<String, String> client, Pipeline pipeline) {
        topics = new PipelineTopics(KafkaClients.settings(client), EventTopics.of(pipeline), false);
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
        Set<TopicPartition> open =
                topics.awaitTransactions(TRANSACTION_WAIT, new ProgressLog(new PrintWriter(Writer.nullWriter())));
        if (!open.isEmpty()) {
            throw new CannotVerifyException(
                    "a producer's transaction is open in " + open.iterator().next());
        }
        return topics.kafka().ranges(topics.names());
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
