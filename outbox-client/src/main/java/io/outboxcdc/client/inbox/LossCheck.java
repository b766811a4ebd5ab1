package io.outboxcdc.client.inbox;

import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/** Compares the checkpoints of the assigned partitions with the database once, and rewinds those that lost commits. */
record LossCheck(
        Consumer<byte[], byte[]> kafka, AssignedPartitions partitions, OffsetTable.Snapshot stored, String consumer) {

    private static final Logger LOG = System.getLogger("io.outboxcdc.client.inbox");
    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(10);

    /**
     * Runs the check.
     *
     * @param polled the first offset of each partition in the poll that is about to be returned; a rewound partition is removed from it
     * @return whether any partition was rewound
     */
    boolean run(Map<TopicPartition, Long> polled) {
        Map<TopicPartition, Long> lost = new HashMap<>();
        Map<TopicPartition, OffsetAndMetadata> changed = new HashMap<>();
        for (TopicPartition partition : partitions.all()) {
            Optional<PartitionProgress> progress = partitions.progress(partition);
            OptionalLong from = progress.filter(known -> stored.access() != OffsetTable.Access.DENIED)
                    .map(known -> known.checkpoint().lostFrom(stored.of(partition)))
                    .orElse(OptionalLong.empty());
            if (from.isPresent()) {
                // Do not rewind while polled records are pending, because they would overtake the reread ones. Their
                // claim fails, and the next poll rewinds.
                if (!progress.orElseThrow().hasPendingRecords()) {
                    position(partition, polled)
                            .ifPresent(position -> lost.put(partition, Math.min(position, from.getAsLong())));
                }
            } else if (stored.access() != OffsetTable.Access.GRANTED) {
                partitions.untrack(partition);
            } else if (progress.isEmpty()) {
                position(partition, polled).ifPresent(position -> start(partition, position, changed));
            } else {
                progress.get().catchUpWith(stored.of(partition));
            }
        }
        Map<TopicPartition, Long> earliest = earliestOffsets(lost.keySet(), polled.keySet());
        lost.keySet().retainAll(earliest.keySet());
        lost.forEach((partition, from) -> {
            changed.put(partition, rewind(partition, from, earliest.getOrDefault(partition, from)));
            polled.remove(partition);
        });
        if (!changed.isEmpty()) {
            // If this fails, the partition's next commit saves the checkpoint.
            kafka.commitAsync(partitions.withCheckpoints(changed), (offsets, failure) -> {});
        }
        return !lost.isEmpty();
    }

    private Optional<Long> position(TopicPartition partition, Map<TopicPartition, Long> polled) {
        return Optional.ofNullable(polled.get(partition)).or(() -> partitions.position(partition));
    }

    private void start(TopicPartition partition, long position, Map<TopicPartition, OffsetAndMetadata> changed) {
        partitions.track(partition, Checkpoint.startingAt(position, stored.of(partition)), position);
        // An offset reset has removed the checkpoint from Kafka, and an idle partition would not commit a new one.
        if (!stored.of(partition).isEmpty()) {
            changed.put(partition, new OffsetAndMetadata(position));
        }
    }

    /** Never seeks before the earliest offset, where {@code auto.offset.reset} could skip the whole partition. */
    private OffsetAndMetadata rewind(TopicPartition partition, long lostFrom, long earliest) {
        long offset = Math.max(lostFrom, earliest);
        kafka.seek(partition, offset);
        if (stored.access() == OffsetTable.Access.GRANTED) {
            Checkpoint before = partitions.progress(partition).orElseThrow().checkpoint();
            partitions.track(partition, before.rewoundTo(offset, stored.of(partition)), offset);
        } else {
            partitions.untrack(partition);
        }
        LOG.log(
                Level.WARNING,
                "INBOX_REWOUND: the database of consumer " + consumer + " has lost commits. Rereading " + partition
                        + " from offset " + offset + ".");
        if (offset > lostFrom) {
            LOG.log(
                    Level.ERROR,
                    "INBOX_RECORDS_EXPIRED: consumer " + consumer + " cannot reread offsets " + lostFrom + " to "
                            + (offset - 1) + " of " + partition
                            + ", which Kafka has deleted. Their effects may be missing. Republish them with outboxctl replay.");
        }
        return new OffsetAndMetadata(offset);
    }

    private Map<TopicPartition, Long> earliestOffsets(Set<TopicPartition> lost, Set<TopicPartition> polled) {
        try {
            return lost.isEmpty() ? Map.of() : kafka.beginningOffsets(lost, LOOKUP_TIMEOUT);
        } catch (TimeoutException e) {
            // A partition without a leader must not block those that deliver records. A later check rewinds it.
            Failures.logKafka(consumer, "some partitions cannot be rewound yet", e);
            return earliestOffsets(lost.stream().filter(polled::contains).collect(Collectors.toSet()), Set.of());
        }
    }
}
