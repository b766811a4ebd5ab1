package io.outboxcdc.client.inbox;

import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Withholds a partition whose next records Kafka has deleted, and one whose start is not known yet. A withheld partition returns
 * no record, and its offset does not advance. Used only on the polling thread.
 *
 * <p>{@code auto.offset.reset} moves a consumer over deleted records silently. Compaction and transactions also leave offsets
 * without records, so a jump is a gap only if the partition now begins after the expected offset.
 */
final class GapGuard {

    private static final Logger LOG = System.getLogger("io.outboxcdc.client.inbox");
    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(10);

    private final Consumer<byte[], byte[]> kafka;
    private final InboxContext context;
    private final OffsetTable table;
    private final StartOffsets start;
    private final ReconnectTimer outage = new ReconnectTimer();
    private final Map<TopicPartition, ReadPosition> positions = new HashMap<>();
    private final Map<TopicPartition, InboxGap> gaps = new HashMap<>();

    GapGuard(Consumer<byte[], byte[]> kafka, InboxContext context, OffsetTable table, boolean atEnd) {
        this.kafka = kafka;
        this.context = context;
        this.table = table;
        this.start = new StartOffsets(kafka, table, context.inbox(), atEnd);
    }

    void assigned(Collection<TopicPartition> partitions) {
        forget(partitions);
        start.add(partitions);
    }

    /** Expects nothing of partitions that were revoked, or that the application has moved. */
    void forget(Collection<TopicPartition> partitions) {
        for (TopicPartition partition : partitions) {
            start.remove(partition);
            positions.remove(partition);
            Optional.ofNullable(gaps.remove(partition)).ifPresent(context.counters().gaps::remove);
        }
    }

    void forgetAll() {
        forget(Set.copyOf(positions.keySet()));
    }

    /** A seek back to polled records is a retry. Any other seek is the application's choice of a start. */
    void sought(TopicPartition partition, long offset) {
        ReadPosition known = positions.get(partition);
        if (known != null && known.hasPolledRecords() && !gaps.containsKey(partition)) {
            known.sought(offset);
        } else {
            forget(List.of(partition));
        }
    }

    /** Moves a partition back on the inbox's own behalf. */
    void rewind(TopicPartition partition, long offset) {
        kafka.seek(partition, offset);
        if (!start.isUnsettled(partition)) {
            ReadPosition known = positions.computeIfAbsent(partition, key -> new ReadPosition(offset));
            known.sought(Math.min(offset, known.next()));
        }
    }

    /** Finds the start of newly assigned partitions. After a transient failure, they stay withheld until a later call. */
    void settle() {
        if (outage.isWaiting()) {
            return;
        }
        try {
            start.settle().forEach((partition, offset) -> positions.put(partition, ReadPosition.stored(offset)));
        } catch (SQLException e) {
            awaitDatabase(e);
        } catch (RetriableException | IllegalStateException e) {
            Failures.logKafka(context.inbox().consumer(), "the start offsets could not be read", e);
        }
    }

    boolean isWithheld(TopicPartition partition) {
        return outage.isWaiting() || start.isUnsettled(partition) || gaps.containsKey(partition);
    }

    /**
     * Checks every assigned partition after a poll.
     *
     * @param polled the first offset of each partition in the poll; a partition that must be checked again is set to its expected offset
     * @return false if the records must be put back
     */
    boolean check(ConsumerRecords<byte[], byte[]> records, Map<TopicPartition, Long> polled) {
        Map<TopicPartition, Long> reached = new HashMap<>();
        Set<TopicPartition> jumped = new HashSet<>();
        for (TopicPartition partition : kafka.assignment()) {
            List<ConsumerRecord<byte[], byte[]>> own = records.records(partition);
            Optional<Long> position = AssignedPartitions.position(kafka, partition)
                    .or(() -> own.isEmpty() ? Optional.empty() : Optional.of(end(own)));
            if (position.isEmpty() || isWithheld(partition)) {
                continue;
            }
            long first = polled.getOrDefault(partition, position.get());
            ReadPosition known = positions.computeIfAbsent(partition, key -> new ReadPosition(first));
            if (known.isUndecided() && own.isEmpty() && first == known.next() + 1) {
                continue;
            }
            reached.put(partition, position.get());
            if (first > known.next()) {
                jumped.add(partition);
            }
        }
        if (!jumped.isEmpty() && !findGaps(jumped, records, reached)) {
            jumped.forEach(
                    partition -> polled.put(partition, position(partition).next()));
            return false;
        }
        reached.forEach((partition, position) -> {
            position(partition).passed(position);
            if (polled.containsKey(partition)) {
                position(partition).polledTo(end(records.records(partition)));
            }
        });
        return polled.keySet().stream().noneMatch(this::isWithheld);
    }

    /** Removes from {@code reached} the partitions that may not advance. Returns false if a lookup has failed. */
    private boolean findGaps(
            Set<TopicPartition> jumped, ConsumerRecords<byte[], byte[]> records, Map<TopicPartition, Long> reached) {
        try {
            Map<TopicPartition, Long> expired = new HashMap<>(kafka.beginningOffsets(jumped, LOOKUP_TIMEOUT));
            expired.entrySet()
                    .removeIf(each -> each.getValue() <= position(each.getKey()).next());
            Map<TopicPartition, OffsetTable.LastClaim> claims = table.lastClaims(expired.keySet());
            outage.reset();
            expired.forEach((partition, beginning) -> {
                // The database can be ahead of the group's offset, as after a crash or a reset.
                long claimed =
                        claims.containsKey(partition) ? claims.get(partition).next() : -1;
                long missing = Math.max(position(partition).next(), claimed);
                boolean mayBeMarker = beginning == claimed + 1 && missing == claimed;
                List<ConsumerRecord<byte[], byte[]>> own = records.records(partition);
                if (mayBeMarker && own.isEmpty()) {
                    position(partition).awaitRecords();
                    reached.remove(partition);
                } else if (missing < beginning
                        && !(mayBeMarker && hasMarkers(own, reached.getOrDefault(partition, beginning)))) {
                    report(new InboxGap(
                            table.group(), partition.topic(), partition.partition(), missing, beginning - 1));
                    reached.remove(partition);
                }
            });
            return true;
        } catch (SQLException e) {
            awaitDatabase(e);
        } catch (RetriableException e) {
            Failures.logKafka(context.inbox().consumer(), "the earliest offsets could not be read", e);
        }
        return false;
    }

    /** Where records are written in transactions, a single offset after a record and before the partition's beginning was its marker. */
    private static boolean hasMarkers(List<ConsumerRecord<byte[], byte[]>> records, long position) {
        return position - records.get(0).offset() > records.size();
    }

    private void report(InboxGap gap) {
        gaps.put(new TopicPartition(gap.topic(), gap.partition()), gap);
        context.counters().gaps.add(gap);
        LOG.log(Level.ERROR, gap.advice());
    }

    private void awaitDatabase(SQLException failure) {
        context.counters().databaseTroubles.increment();
        Failures.logDatabaseError(context.inbox().consumer(), outage.begin(), failure);
    }

    /** The positions that no commit of the application would store: those after transaction markers, and of new idle partitions. */
    Map<TopicPartition, OffsetAndMetadata> idlePositions() {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        positions.forEach((partition, position) -> {
            if (position.isAheadOfCommit() && !isWithheld(partition)) {
                offsets.put(partition, new OffsetAndMetadata(position.next()));
            }
        });
        return offsets;
    }

    /** Adjusts offsets that are about to be committed, so that none passes a gap or an unknown start. */
    Map<TopicPartition, OffsetAndMetadata> commit(Map<TopicPartition, OffsetAndMetadata> offsets) {
        Map<TopicPartition, OffsetAndMetadata> result = new HashMap<>(offsets);
        result.keySet().removeIf(start::isUnsettled);
        result.replaceAll((partition, offset) ->
                positions.containsKey(partition) ? position(partition).commit(offset) : offset);
        return result;
    }

    private ReadPosition position(TopicPartition partition) {
        return Objects.requireNonNull(positions.get(partition));
    }

    private static long end(List<ConsumerRecord<byte[], byte[]>> records) {
        return records.getLast().offset() + 1;
    }
}
