package io.outboxcdc.client.inbox;

import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.jspecify.annotations.Nullable;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides where newly assigned partitions start, for a consumer with {@code auto.offset.reset=earliest}: at the group's offset, or after
 * its last claim if Kafka has forgotten the group. On request, a group starts at the end of the topics that are new to it. Kafka's
 * {@code latest} would also skip the first records of every partition or topic that is created later. Not thread-safe.
 */
final class StartOffsets {

    private static final Logger LOG = System.getLogger("io.outboxcdc.client.inbox");

    private final Consumer<byte[], byte[]> kafka;
    private final OffsetTable table;
    private final Inbox inbox;
    private final Set<TopicPartition> unsettled = new HashSet<>();

    /** Kept, so that another attempt to commit them does not skip what has arrived since. */
    private final Map<TopicPartition, OffsetAndMetadata> starts = new HashMap<>();

    /** The topics that existed before the first poll, or null until they are listed. All others are read from their start. */
    private @Nullable Set<String> existing;

    StartOffsets(Consumer<byte[], byte[]> kafka, OffsetTable table, Inbox inbox, boolean atEnd) {
        this.table = table;
        this.kafka = kafka;
        this.inbox = inbox;
        this.existing = atEnd ? null : Set.of();
    }

    /** Adds newly assigned partitions. */
    void add(Collection<TopicPartition> partitions) {
        unsettled.addAll(partitions);
        unsettled.addAll(starts.keySet());
    }

    void remove(TopicPartition partition) {
        unsettled.remove(partition);
    }

    boolean isUnsettled(TopicPartition partition) {
        return unsettled.contains(partition);
    }

    /**
     * Call it after a rebalance and before a position is resolved. If it throws, the partitions stay unsettled.
     *
     * @return the offsets at which the partitions continue, except for those that are new to the group
     */
    Map<TopicPartition, Long> settle() throws SQLException {
        if (existing == null) {
            existing = Set.copyOf(kafka.listTopics().keySet());
        }
        if (unsettled.isEmpty()) {
            return Map.of();
        }
        for (String topic : unsettled.stream().map(TopicPartition::topic).collect(Collectors.toSet())) {
            if (existing.contains(topic)) {
                startIfNew(topic);
            }
        }
        unsettled.retainAll(kafka.assignment());
        Map<TopicPartition, Long> offsets = new HashMap<>();
        Set<TopicPartition> uncommitted = new HashSet<>(unsettled);
        kafka.committed(Set.copyOf(unsettled)).forEach((partition, offset) -> {
            if (offset != null && uncommitted.remove(partition)) {
                offsets.put(partition, offset.offset());
            }
        });
        offsets.putAll(resume(table.lastClaims(uncommitted)));
        unsettled.clear();
        return Map.copyOf(offsets);
    }

    /**
     * Seeks to the last claims. In a recreated topic or another cluster, the same offsets have other records. So this never skips a
     * record that is newer than all claimed ones, and ignores a claim beyond the partition's end.
     */
    private Map<TopicPartition, Long> resume(Map<TopicPartition, OffsetTable.LastClaim> claims) {
        if (claims.isEmpty()) {
            return Map.of();
        }
        Map<TopicPartition, Long> times = new HashMap<>();
        claims.forEach((partition, claim) -> times.put(partition, Math.max(0, claim.newestTime() + 1)));
        Map<TopicPartition, OffsetAndTimestamp> newer = kafka.offsetsForTimes(times);
        Map<TopicPartition, Long> ends = kafka.endOffsets(claims.keySet());
        Map<TopicPartition, Long> offsets = new HashMap<>();
        claims.forEach((partition, claim) -> {
            if (claim.next() <= ends.getOrDefault(partition, 0L)) {
                OffsetAndTimestamp first = newer.get(partition);
                offsets.put(partition, first == null ? claim.next() : Math.min(claim.next(), first.offset()));
            }
        });
        offsets.forEach(kafka::seek);
        return Map.copyOf(offsets);
    }

    /** Commits all partitions at once, so that no other member takes its share of them for partitions that were added later. */
    private void startIfNew(String topic) throws SQLException {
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
        if (!table.lastClaims(all).isEmpty()) {
            starts.keySet().removeAll(all);
            return;
        }
        try {
            kafka.commitSync(ends);
            starts.keySet().removeAll(all);
        } catch (CommitFailedException | RebalanceInProgressException e) {
            // Only a poll rejoins the group, so continue. The next assignment tries again.
            Failures.logKafka(inbox.consumer(), "the start offsets of " + topic + " were not committed", e);
        }
        kafka.assignment().stream()
                .filter(unsettled::contains)
                .filter(ends::containsKey)
                .forEach(partition -> kafka.seek(partition, ends.get(partition)));
        LOG.log(
                Level.WARNING,
                "INBOX_STARTS_AT_END: consumer " + inbox.consumer() + " has no offsets for " + topic
                        + ". With auto.offset.reset=latest, it skips the records that are already there.");
    }
}
