package io.outboxcdc.client.inbox;

import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.jspecify.annotations.Nullable;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Starts a group at the end of the topics that are new to it, for a consumer with {@code auto.offset.reset=earliest}. Kafka's
 * {@code latest} would also skip the first records of every partition or topic that is created later. Not thread-safe.
 */
final class StartOffsets {

    private static final Logger LOG = System.getLogger("io.outboxcdc.client.inbox");

    private final Consumer<byte[], byte[]> kafka;
    private final Inbox inbox;
    private final Set<TopicPartition> unsettled = new HashSet<>();

    /** Kept, so that another attempt to commit them does not skip what has arrived since. */
    private final Map<TopicPartition, OffsetAndMetadata> starts = new HashMap<>();

    /** The topics that existed before the first poll, or null until they are listed. All others are read from their start. */
    private @Nullable Set<String> existing;

    /** @param atEnd if false, this class does nothing */
    StartOffsets(Consumer<byte[], byte[]> kafka, Inbox inbox, boolean atEnd) {
        this.kafka = kafka;
        this.inbox = inbox;
        this.existing = atEnd ? null : Set.of();
    }

    /** Adds newly assigned partitions. */
    void add(Collection<TopicPartition> partitions) {
        unsettled.addAll(partitions);
        unsettled.addAll(starts.keySet());
    }

    /** Call it after a rebalance and before a position is resolved. No record may be returned if this method throws. */
    void settle() {
        if (existing == null) {
            existing = Set.copyOf(kafka.listTopics().keySet());
        }
        unsettled.stream()
                .map(TopicPartition::topic)
                .filter(existing::contains)
                .distinct()
                .forEach(this::startIfNew);
        unsettled.clear();
    }

    /** Commits all partitions at once, so that no other member takes its share of them for partitions that were added later. */
    private void startIfNew(String topic) {
        Set<TopicPartition> all = kafka.partitionsFor(topic).stream()
                .map(info -> new TopicPartition(topic, info.partition()))
                .collect(Collectors.toSet());
        if (all.isEmpty() || kafka.committed(all).values().stream().anyMatch(Objects::nonNull)) {
            return;
        }
        Map<TopicPartition, OffsetAndMetadata> ends = new HashMap<>();
        kafka.endOffsets(all)
                .forEach((partition, end) ->
                        ends.put(partition, starts.computeIfAbsent(partition, key -> new OffsetAndMetadata(end))));
        try {
            kafka.commitSync(ends);
            starts.keySet().removeAll(all);
        } catch (CommitFailedException | RebalanceInProgressException e) {
            // Only a poll rejoins the group, so continue. The next assignment tries again.
            Failures.logKafka(inbox.consumer(), "the start offsets of " + topic + " were not committed", e);
            kafka.assignment().stream()
                    .filter(ends::containsKey)
                    .forEach(partition -> kafka.seek(partition, ends.get(partition)));
        }
        LOG.log(
                Level.WARNING,
                "INBOX_STARTS_AT_END: consumer " + inbox.consumer() + " has no offsets for " + topic
                        + ". With auto.offset.reset=latest, it skips the records that are already there.");
    }
}
