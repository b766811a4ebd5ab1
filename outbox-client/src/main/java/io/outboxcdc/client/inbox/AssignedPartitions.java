package io.outboxcdc.client.inbox;

import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The progress of one Kafka consumer's partitions, loaded from and saved with the group's offsets. Not thread-safe. */
final class AssignedPartitions {

    private final Consumer<byte[], byte[]> kafka;
    private final GapGuard guard;
    private final CheckpointMetadata metadata;
    private final Set<TopicPartition> loaded = new HashSet<>();
    private final Map<TopicPartition, PartitionProgress> tracked = new HashMap<>();

    AssignedPartitions(Consumer<byte[], byte[]> kafka, Inbox inbox, GapGuard guard) {
        this.guard = guard;
        this.kafka = kafka;
        this.metadata = new CheckpointMetadata(inbox);
    }

    /** Loads the checkpoints of newly assigned partitions, and returns whether there were any such partitions. */
    boolean load() {
        Set<TopicPartition> added = new HashSet<>(kafka.assignment());
        loaded.retainAll(added);
        tracked.keySet().retainAll(added);
        added.removeAll(loaded);
        if (added.isEmpty()) {
            return false;
        }
        kafka.committed(added)
                .forEach((partition, offset) -> Optional.ofNullable(offset)
                        .flatMap(committed -> metadata.read(partition, committed))
                        .ifPresent(checkpoint -> track(partition, checkpoint, offset.offset())));
        loaded.addAll(added);
        return true;
    }

    /** Forgets partitions whose offsets another consumer may have advanced, or an operator may have reset. */
    void unload(Collection<TopicPartition> partitions) {
        partitions.forEach(loaded::remove);
        tracked.keySet().retainAll(loaded);
    }

    Set<TopicPartition> all() {
        return Set.copyOf(loaded);
    }

    /** The partition's progress; empty until it has a checkpoint. */
    Optional<PartitionProgress> progress(TopicPartition partition) {
        return Optional.ofNullable(tracked.get(partition));
    }

    void track(TopicPartition partition, Checkpoint checkpoint, long position) {
        tracked.put(partition, new PartitionProgress(checkpoint, position));
    }

    void untrack(TopicPartition partition) {
        tracked.remove(partition);
    }

    /** The consumer's position; empty while the client is still looking it up, or if the partition was just revoked. */
    Optional<Long> position(TopicPartition partition) {
        return position(kafka, partition);
    }

    static Optional<Long> position(Consumer<byte[], byte[]> kafka, TopicPartition partition) {
        try {
            return Optional.of(kafka.position(partition, Duration.ZERO));
        } catch (TimeoutException | IllegalStateException e) {
            return Optional.empty();
        }
    }

    /** The offsets that a commit without arguments stands for. */
    Map<TopicPartition, OffsetAndMetadata> positions(Set<TopicPartition> partitions) {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        partitions.forEach(partition ->
                position(partition).ifPresent(offset -> offsets.put(partition, new OffsetAndMetadata(offset))));
        return offsets;
    }

    /** If the commit fails, the partition's next one makes up for it. */
    void commitAsync(Map<TopicPartition, OffsetAndMetadata> offsets) {
        if (!offsets.isEmpty()) {
            kafka.commitAsync(withCheckpoints(offsets), (committed, failure) -> {});
        }
    }

    /** Adds the checkpoints to offsets that are about to be committed. */
    Map<TopicPartition, OffsetAndMetadata> withCheckpoints(Map<TopicPartition, OffsetAndMetadata> offsets) {
        if (!loaded.containsAll(offsets.keySet())) {
            load();
        }
        Map<TopicPartition, OffsetAndMetadata> result = guard.commit(offsets);
        result.replaceAll((partition, offset) -> progress(partition)
                .map(progress -> metadata.write(partition, limited(partition, offset, progress), progress.checkpoint()))
                .orElse(offset));
        return result;
    }

    /**
     * Limits an offset that is about to be committed. An offset may pass the checkpoint only over offsets without records, such
     * as transaction markers. Otherwise a commit that is retried after a rewind would skip the lost records.
     */
    private OffsetAndMetadata limited(TopicPartition partition, OffsetAndMetadata offset, PartitionProgress progress) {
        long claimed = progress.checkpoint().current().next();
        boolean safe = offset.offset() <= claimed
                || (!progress.hasPendingRecords()
                        && offset.offset() <= position(partition).orElse(claimed));
        return safe ? offset : new OffsetAndMetadata(claimed);
    }
}
