package io.outboxcdc.relay.shard;

import io.outboxcdc.relay.hold.HoldLimitException;
import io.outboxcdc.relay.publish.KnownRefusals;
import io.outboxcdc.relay.publish.Refusals;
import org.apache.kafka.clients.producer.ProducerRecord;

import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Publishes a batch in one transaction. If Kafka refuses records, it halves the batch until it finds the cause. Each refusal aborts a
 * transaction, so it predicts further ones where it can, and otherwise postpones events. Not thread-safe.
 */
record BatchSender(Transactions transactions, KnownRefusals known, Duration maxLifetime) {

    /** The transactions of a shard. */
    interface Transactions {
        /**
         * Publishes and marks these events.
         *
         * @return the errors of refused records by their index; empty if the transaction committed
         * @throws HoldLimitException before it sends anything
         */
        Map<Integer, Exception> publish(Batch.Part part) throws SQLException;
    }

    /** After this many refusals in a batch, the other events of the refusing topics are postponed. */
    private static final int TOPIC_LIMIT = 10;

    /** After this many, all other events are, since many topics can refuse one event each. */
    private static final int BATCH_LIMIT = 30;

    /** A refusal is remembered this many times as long as it took to find, which bounds the time spent on finding it again. */
    private static final int LIFETIME_FACTOR = 10;

    /** Afterwards, each event of the batch is published, has failed, is postponed, or follows such an event. */
    void send(Batch batch) throws SQLException {
        long begin = System.nanoTime();
        known.expire(Instant.now());
        batch.leaveOutIf(known::predict);
        Set<String> refusing = new HashSet<>();
        int refusals = 0;
        // A retry will probably fail again, so its transactions start small and grow, which saves the halving.
        int limit = batch.beginsWithRetry() ? 1 : batch.size();
        while (!batch.isEmpty()) {
            Batch.Part part = batch.first(limit);
            Map<Integer, Exception> refused;
            try {
                refused = transactions.publish(part);
            } catch (HoldLimitException e) {
                // The events before the dead letter that exceeds the limit are still published.
                limit = part.rows().size() / 2;
                if (limit == 0) {
                    throw e;
                }
                continue;
            }
            if (refused.isEmpty()) {
                batch.remove(part);
                limit = part.rows().size() * 2;
            } else if (refused.size() == 1 || refused.values().stream().allMatch(Refusals::isOfRecordAlone)) {
                refusing.addAll(remember(part, refused, Duration.ofNanos(System.nanoTime() - begin)));
                batch.leaveOut(refused);
                batch.leaveOutIf(known::predict);
                refusals++;
                if (refusals >= BATCH_LIMIT) {
                    batch.postponeIf(record -> true);
                } else if (refusals >= TOPIC_LIMIT) {
                    batch.postponeIf(record -> refusing.contains(record.topic()));
                }
            } else {
                limit = part.rows().size() / 2;
            }
        }
    }

    /** Returns the topics that refused. */
    private Set<String> remember(Batch.Part part, Map<Integer, Exception> refused, Duration cost) {
        Duration lifetime = Collections.min(List.of(cost.multipliedBy(LIFETIME_FACTOR), maxLifetime));
        Set<String> topics = new HashSet<>();
        refused.forEach((index, error) -> {
            ProducerRecord<byte[], byte[]> record = part.records().get(index);
            known.add(record, error, Instant.now(), lifetime);
            topics.add(record.topic());
        });
        return topics;
    }
}
