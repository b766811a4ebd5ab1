package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.router.internal.kafka.PartitionPosition;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** Divides the partitions of a transaction into rounds, between which the producer is flushed. */
record SendRounds(Producer<byte[], byte[]> producer, PendingWrites pending) {

    private static final int NO_LEADER = -1;

    static List<List<TopicPartition>> ofAtMost(long size, List<TopicPartition> partitions) {
        List<List<TopicPartition>> rounds = new ArrayList<>();
        int step = (int) Math.min(size, partitions.size());
        for (int from = 0; from < partitions.size(); from += step) {
            rounds.add(partitions.subList(from, Math.min(from + step, partitions.size())));
        }
        return rounds;
    }

    /**
     * Groups the partitions by broker. The offset's broker comes last, even without events, because the offset is sent with the
     * last round.
     */
    List<List<TopicPartition>> byBroker(List<TopicPartition> partitions, ProducerRecord<byte[], byte[]> offset) {
        Map<Integer, List<TopicPartition>> brokers = new LinkedHashMap<>();
        for (TopicPartition partition : partitions) {
            brokers.computeIfAbsent(leader(partition.topic(), partition.partition()), unused -> new ArrayList<>())
                    .add(partition);
        }
        List<TopicPartition> last = Objects.requireNonNullElse(
                brokers.remove(leader(offset.topic(), PartitionPosition.of(offset))), List.of());
        List<List<TopicPartition>> rounds = new ArrayList<>(brokers.values());
        rounds.add(last);
        return rounds;
    }

    /**
     * Sends the round, and waits at most this long for its acknowledgements. Only a flush sends before {@code linger.ms}, and only an
     * interrupt ends a flush early. The records stay in flight, and the flush before the commit waits for them.
     */
    void finishTurn(Duration limit) {
        // The FutureTask swallows the interrupt's exception. A failed send reaches its callback.
        Thread flush = new Thread(new FutureTask<>(producer::flush, true), "outbox-turn");
        flush.setDaemon(true);
        flush.start();
        try {
            try {
                TimeUnit.NANOSECONDS.timedJoin(flush, limit.toNanos());
            } finally {
                flush.interrupt();
            }
            // During a flush, the next broker's first record would leave in a request of its own.
            flush.join();
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    private int leader(String topic, int position) {
        // Like a send, this blocks while the topic is missing.
        PendingWrites.Counter wait = pending.start(topic);
        try {
            List<PartitionInfo> all = producer.partitionsFor(topic);
            for (PartitionInfo partition : all) {
                if (partition.partition() == position % all.size() && partition.leader() != null) {
                    return partition.leader().id();
                }
            }
            return NO_LEADER;
        } finally {
            wait.finish();
        }
    }
}
