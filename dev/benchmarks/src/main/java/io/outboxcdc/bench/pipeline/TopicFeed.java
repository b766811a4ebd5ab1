package io.outboxcdc.bench.pipeline;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;

/** A {@code read_committed} consumer of the event topic, from its current end. */
final class TopicFeed implements Feed {

    private final KafkaConsumer<byte[], byte[]> consumer;
    private long firstReadMillis = Long.MAX_VALUE;

    TopicFeed(String bootstrapServers) {
        consumer = new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        bootstrapServers,
                        "isolation.level",
                        "read_committed",
                        "fetch.max.wait.ms",
                        "100"),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
        List<TopicPartition> partitions = consumer.partitionsFor(BenchDatabase.TOPIC).stream()
                .map(partition -> new TopicPartition(partition.topic(), partition.partition()))
                .toList();
        consumer.assign(partitions);
        consumer.endOffsets(partitions).forEach(consumer::seek);
    }

    @Override
    public int poll(IntConsumer aggregateIds) {
        ConsumerRecords<byte[], byte[]> records = consumer.poll(Duration.ofMillis(20));
        for (ConsumerRecord<byte[], byte[]> record : records) {
            // Both routers stamp a record with the time at which its row was read.
            firstReadMillis = Math.min(firstReadMillis, record.timestamp());
            aggregateIds.accept(digitsOf(record.key()));
        }
        return records.count();
    }

    /** Skips the envelope that the default converter puts around a key. */
    private static int digitsOf(byte[] key) {
        int number = 0;
        for (byte character : key) {
            if (character >= '0' && character <= '9') {
                number = number * 10 + character - '0';
            }
        }
        return number;
    }

    @Override
    public long firstReadMillis() {
        return firstReadMillis;
    }

    @Override
    public void close() {
        consumer.close();
    }
}
