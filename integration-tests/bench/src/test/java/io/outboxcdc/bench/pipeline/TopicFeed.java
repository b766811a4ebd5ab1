package io.outboxcdc.bench.pipeline;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;

import java.time.Duration;
import java.util.function.IntConsumer;

/** A {@code read_committed} consumer of the event topics, from their current end. */
final class TopicFeed implements Feed {

    private final KafkaConsumer<byte[], byte[]> follower;
    private long firstReadMillis = Long.MAX_VALUE;

    TopicFeed(BenchCluster cluster, Shape shape) {
        follower = cluster.follow(shape.topicNames(), shape.partitionsPerTopic());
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
