package io.outboxcdc.bench.pipeline;

import io.outboxcdc.admin.internal.kafka.TopicFollower;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;

import java.time.Duration;
import java.util.Map;
import java.util.function.IntConsumer;

/** A {@code read_committed} consumer of the event topic, from its current end. */
final class TopicFeed implements Feed {

    private final TopicFollower follower;
    private long firstReadMillis = Long.MAX_VALUE;

    TopicFeed(String bootstrapServers) {
        follower = TopicFollower.of(
                Map.of("bootstrap.servers", bootstrapServers, "fetch.max.wait.ms", "100"), BenchDatabase.TOPIC);
    }

    @Override
    public int poll(IntConsumer aggregateIds) {
        ConsumerRecords<byte[], byte[]> records = follower.poll(Duration.ofMillis(20));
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
        follower.close();
    }
}
