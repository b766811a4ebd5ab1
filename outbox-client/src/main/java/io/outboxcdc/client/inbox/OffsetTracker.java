package io.outboxcdc.client.inbox;

import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.Nullable;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Detects that the database has lost commits, as in an asynchronous failover or a restore, and makes one Kafka consumer reread them.
 *
 * <p>Each claim records its offsets in the same transaction, and fails unless the preceding offsets are recorded. No message can
 * therefore overtake a lost one. A {@link LossCheck} rewinds the consumer: after such a failure, after an assignment, and periodically
 * for idle partitions. Used only on the polling thread.
 */
final class OffsetTracker implements Claims {

    private static final Logger LOG = System.getLogger("io.outboxcdc.client.inbox");
    private static final long CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Inbox inbox;
    private final OffsetTable table;
    private final GapGuard guard;
    private final AssignedPartitions partitions;
    private boolean enabled = true;
    private long nextCheck = System.nanoTime();
    private @Nullable SQLException checkFailure;

    OffsetTracker(Consumer<byte[], byte[]> kafka, InboxContext context, boolean atEnd) {
        this.inbox = context.inbox();
        this.table = new OffsetTable(context, kafka.groupMetadata().groupId());
        this.guard = new GapGuard(kafka, context, table, atEnd);
        this.partitions = new AssignedPartitions(kafka, inbox, guard);
    }

    String consumer() {
        return inbox.consumer();
    }

    GapGuard guard() {
        return guard;
    }

    AssignedPartitions partitions() {
        return partitions;
    }

    /** Returns the records of a poll, or none if they must be polled again after a rewind. */
    ConsumerRecords<byte[], byte[]> afterPoll(ConsumerRecords<byte[], byte[]> records) {
        Map<TopicPartition, Long> polled = new HashMap<>();
        records.forEach(
                record -> polled.putIfAbsent(new TopicPartition(record.topic(), record.partition()), record.offset()));
        try {
            if (guard.check(records, polled) && (!isCheckDue(polled.keySet()) || !rewindIfLost(polled))) {
                partitions.commitAsync(guard.idlePositions());
                polled.forEach((partition, first) -> {
                    List<ConsumerRecord<byte[], byte[]>> own = records.records(partition);
                    partitions
                            .progress(partition)
                            .ifPresent(progress ->
                                    progress.polled(first, own.getLast().offset() + 1));
                });
                return records;
            }
        } catch (RetriableException | IllegalStateException e) {
            // Kafka's newer group protocol can revoke a partition at any time, which makes a seek fail.
            Failures.logKafka(inbox.consumer(), "the offsets could not be checked and the poll will be retried", e);
        } catch (RuntimeException e) {
            putBack(polled);
            throw e;
        }
        putBack(polled);
        return ConsumerRecords.empty();
    }

    private boolean isCheckDue(Set<TopicPartition> polled) {
        return partitions.load()
                || (enabled && polled.stream().map(partitions::progress).anyMatch(Optional::isEmpty))
                || (System.nanoTime() - nextCheck >= 0 && !partitions.all().isEmpty());
    }

    private boolean rewindIfLost(Map<TopicPartition, Long> polled) {
        try {
            return readTable()
                    .map(stored -> new LossCheck(guard, partitions, stored, inbox.consumer()).run(polled))
                    .orElse(false);
        } finally {
            nextCheck = System.nanoTime() + CHECK_INTERVAL_NANOS;
        }
    }

    private Optional<OffsetTable.Snapshot> readTable() {
        try {
            OffsetTable.Snapshot stored = table.read(partitions.all());
            boolean granted = stored.access() == OffsetTable.Access.GRANTED;
            if (enabled && !granted) {
                LOG.log(
                        Level.WARNING,
                        "INBOX_OFFSETS_UNAVAILABLE: consumer " + inbox.consumer() + " cannot use "
                                + inbox.table().related("offset")
                                + ", so it will not notice if its database loses commits. "
                                + (stored.access() == OffsetTable.Access.DENIED
                                        ? "Grant its role SELECT, INSERT and UPDATE there, and disable any row-level security."
                                        : "Apply sql/70_inbox.sql."));
            }
            enabled = granted;
            checkFailure = null;
            return Optional.of(stored);
        } catch (SQLException | RuntimeException e) {
            if (checkFailure == null) {
                Failures.logDatabaseError(inbox.consumer(), TimeUnit.NANOSECONDS.toMillis(CHECK_INTERVAL_NANOS), e);
            }
            checkFailure = e instanceof SQLException sql ? sql : new SQLException(e);
            return Optional.empty();
        }
    }

    private void putBack(Map<TopicPartition, Long> polled) {
        polled.forEach((partition, first) -> {
            try {
                guard.rewind(partition, first);
            } catch (IllegalStateException e) {
                Failures.logKafka(inbox.consumer(), "partition " + partition + " was revoked", e);
            }
        });
    }

    @Override
    public Set<Claim> claim(Connection connection, List<InboxMessage> messages, RoundTrip following)
            throws SQLException {
        try {
            List<OffsetTable.Extension> extensions = extensions(messages);
            return inbox.claimMessages(
                    connection,
                    messages,
                    extensions.isEmpty() ? following : table.extend(extensions).then(following));
        } catch (SQLException e) {
            nextCheck = System.nanoTime();
            throw e;
        }
    }

    private List<OffsetTable.Extension> extensions(List<InboxMessage> messages) throws SQLException {
        List<OffsetTable.Extension> extensions = new ArrayList<>();
        Map<TopicPartition, Long> times =
                highest(messages, message -> message.time().toEpochMilli());
        for (Map.Entry<TopicPartition, Long> end : ends(messages).entrySet()) {
            TopicPartition partition = end.getKey();
            Optional<Checkpoint> known = partitions.progress(partition).map(PartitionProgress::beginClaim);
            if (known.isPresent()) {
                OffsetRange current = known.get().current();
                OffsetRange previous = known.get().previous();
                extensions.add(new OffsetTable.Extension(
                        partition,
                        current,
                        Math.max(current.next(), end.getValue()),
                        times.getOrDefault(partition, -1L)));
                if (current.isEmpty() && previous != null) {
                    // A new range has no row yet, so its first claim checks for lost commits against the previous
                    // range.
                    extensions.add(new OffsetTable.Extension(partition, previous, previous.next(), -1));
                }
            } else if (enabled) {
                throw checkFailure != null
                        ? checkFailure
                        : new SQLException("Partition " + partition + " must be polled again.");
            }
        }
        return extensions;
    }

    @Override
    public void committed(List<InboxMessage> messages) {
        ends(messages)
                .forEach((partition, next) ->
                        partitions.progress(partition).ifPresent(progress -> progress.claimedTo(next)));
    }

    private static Map<TopicPartition, Long> ends(List<InboxMessage> messages) {
        return highest(messages, message -> message.offset() + 1);
    }

    private static Map<TopicPartition, Long> highest(List<InboxMessage> messages, Function<InboxMessage, Long> value) {
        Map<TopicPartition, Long> highest = new HashMap<>();
        for (InboxMessage message : messages) {
            highest.merge(new TopicPartition(message.topic(), message.partition()), value.apply(message), Math::max);
        }
        return highest;
    }
}
