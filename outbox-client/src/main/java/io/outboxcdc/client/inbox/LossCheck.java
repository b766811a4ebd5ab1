package io.outboxcdc.client.inbox;

import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Compares the checkpoints of the assigned partitions with the database once, and rewinds those that lost commits. */
record LossCheck(GapGuard guard, AssignedPartitions partitions, OffsetTable.Snapshot stored, String consumer) {

    private static final Logger LOG = System.getLogger("io.outboxcdc.client.inbox");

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
            if (guard.isWithheld(partition)) {
                continue;
            }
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
        lost.forEach((partition, from) -> {
            changed.put(partition, rewind(partition, from));
            polled.remove(partition);
        });
        partitions.commitAsync(changed);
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

    /** If Kafka has deleted the lost records, the guard then finds the gap. */
    private OffsetAndMetadata rewind(TopicPartition partition, long offset) {
        guard.rewind(partition, offset);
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
        return new OffsetAndMetadata(offset);
    }
}
