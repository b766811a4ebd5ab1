package io.outboxcdc.relay.shard;

import io.outboxcdc.relay.config.Configuration;
import io.outboxcdc.relay.core.AggregateKey;
import io.outboxcdc.relay.core.BatchNote;
import io.outboxcdc.relay.core.EventRow;
import io.outboxcdc.relay.database.BacklogReader;
import io.outboxcdc.relay.database.IdleLock;
import io.outboxcdc.relay.database.Lease;
import io.outboxcdc.relay.database.OutboxLayout;
import io.outboxcdc.relay.database.ShardRows;
import io.outboxcdc.relay.database.ShardTable;
import io.outboxcdc.relay.database.Statements;
import io.outboxcdc.relay.hold.HoldChecks;
import io.outboxcdc.relay.hold.Holds;
import io.outboxcdc.relay.publish.EventRecords;
import io.outboxcdc.relay.publish.KnownRefusals;
import io.outboxcdc.relay.publish.Publisher;
import io.outboxcdc.relay.serve.RelayMetric;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Publishes one shard, from its acquisition until the first database or Kafka failure. With transactions, these steps publish each event
 * once, across all sessions and instances:
 *
 * <ol>
 *   <li>A new session fences the earlier ones, and Kafka aborts their open transaction.
 *   <li>It reads the {@link BatchNote} that was committed with the last batch. If that batch directly follows the last
 *       one marked in the database, it marks the batch's events as published.
 *   <li>Only then does it read unmarked events, so none of them is part of an earlier batch.
 *   <li>It marks events only after Kafka has confirmed their commit.
 * </ol>
 *
 * <p>Without transactions, nothing is fenced and no note is written, so a failure can duplicate a batch.
 *
 * <p>Only the shard's worker thread calls it.
 */
final class ShardSession implements AutoCloseable {

    private final RelayContext context;
    private final BlockedAggregates blocked;
    private final Lease lease;
    private final Statements sql;
    private final Publisher kafka;
    private final ShardRows rows;
    private final EventRecords records;
    private final IdleLock idleLock;
    private final boolean holding;
    private final Holds holds;
    private final ShardProgress progress;
    private final BatchSender sender;
    private final ShardPoller poller;
    private final FailureLog log = new FailureLog();

    /**
     * Opens a session for a leased shard.
     *
     * @return empty if the lease was lost
     * @throws KafkaException if Kafka is unavailable, or is not the cluster that the database records
     */
    static Optional<ShardSession> open(RelayContext context, Lease lease, BlockedAggregates blocked)
            throws SQLException {
        Connection connection = context.connect();
        try {
            Optional<ShardSession> session =
                    takeOver(context, lease, blocked, new Statements(connection, context.table()));
            if (session.isEmpty()) {
                connection.close();
            }
            return session;
        } catch (SQLException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    private static Optional<ShardSession> takeOver(
            RelayContext context, Lease lease, BlockedAggregates blocked, Statements sql) throws SQLException {
        context.cluster()
                .require(sql, context.topics(), context.configuration().topics().position());
        // Check the lease before step 1, to avoid fencing a new owner.
        if (ShardTable.batchIfLeased(sql.connection(), sql.table(), lease).isEmpty()) {
            return Optional.empty();
        }
        OutboxLayout layout = context.rereadLayout(sql.connection());
        // Step 1. Until it is done, an earlier session can still publish and mark batches, so reread their number.
        Publisher kafka = context.startPublisher(lease.shard());
        try {
            OptionalLong marked = ShardTable.batchIfLeased(sql.connection(), sql.table(), lease);
            if (marked.isEmpty()) {
                kafka.close();
                return Optional.empty();
            }
            ShardSession session = new ShardSession(context, lease, blocked, sql, layout, kafka, marked.getAsLong());
            session.resume(marked.getAsLong());
            return Optional.of(session);
        } catch (SQLException | RuntimeException e) {
            kafka.close();
            throw e;
        }
    }

    private ShardSession(
            RelayContext context,
            Lease lease,
            BlockedAggregates blocked,
            Statements sql,
            OutboxLayout layout,
            Publisher kafka,
            long marked) {
        this.context = context;
        this.lease = lease;
        this.blocked = blocked;
        this.sql = sql;
        this.kafka = kafka;
        Configuration configuration = context.configuration();
        rows = new ShardRows(sql.connection(), lease.shard(), layout);
        records = RelayContext.records(configuration, layout, configuration.router());
        idleLock = new IdleLock(sql.connection(), sql.table(), lease.shard());
        holding = configuration.holdLimit().isPresent();
        holds = new Holds(sql, lease, layout.shards(), configuration.holdLimit().orElse(0));
        progress = new ShardProgress(sql, lease, rows, holds, marked);
        sender = new BatchSender(
                this::commitAndMark,
                new KnownRefusals(configuration.kafka()),
                configuration.pauses().longestRetry());
        poller = new ShardPoller(
                rows,
                new BacklogReader(sql, rows, System::nanoTime),
                holds,
                blocked,
                configuration.batches(),
                records.fetchLimit(),
                this::publishBatch);
    }

    /** Prepares the database session, and continues where the shard's last session ended. */
    private void resume(long marked) throws SQLException {
        Duration leaseTime = context.configuration().lease();
        // A process that froze while it locked the shard's row would keep other instances from acquiring the shard.
        sql.run("SET idle_in_transaction_session_timeout = " + leaseTime.toMillis());
        if (holding) {
            holds.resume();
        } else {
            HoldChecks.requireNone(sql, context.layout().shards(), lease.shard());
        }
        // The timeout of an idle shard exceeds both the poll interval and the time that a takeover needs.
        Duration longestPoll = context.configuration().pauses().longestPoll();
        idleLock.setIdleTimeout(leaseTime.plus(longestPoll).multipliedBy(3));
        // Step 2. Without transactions, the database is normally ahead of the last note.
        Optional<BatchNote> last = kafka.lastNote().filter(note -> kafka.isTransactional() || note.number() > marked);
        if (last.isPresent()) {
            context.counts().add(RelayMetric.RECOVERED, progress.recover(last.get()));
        }
        poller.resume();
    }

    /**
     * Publishes the next events. The poller reads them (step 3), and passes each batch to {@link #publishBatch}.
     *
     * @return the number of events read, including those that could not be published
     * @throws KafkaException if Kafka failed; close the session
     * @throws SQLException if the database failed; close the session
     */
    int publishNext() throws SQLException {
        if (kafka.isTransactional() && !context.transactions().allowsTransactions()) {
            throw new KafkaException("The brokers now run a release that can lose transactions");
        }
        return poller.poll();
    }

    /** If {@code mayBlockType}, an unusable topic can block a whole aggregate type. */
    private ShardPoller.Outcome publishBatch(List<EventRow> events, boolean mayBlockType) throws SQLException {
        if (events.isEmpty()) {
            return new ShardPoller.Outcome(Set.of(), false);
        }
        // While Kafka is slow, the database session must not reach an idle shard's timeout.
        idleLock.end();
        boolean byType = mayBlockType && records.routesByType();
        Batch batch = Batch.of(events, records, context.topics()::problem, Instant.now(), holding, byType);
        Map<TopicPartition, Long> earlierEnds = context.topicWatch().record(sql, batch.routes());
        kafka.beginBatch();
        try {
            // The sender calls commitAndMark: once, or for several parts of the batch if Kafka refuses a record.
            sender.send(batch);
        } finally {
            // Even a failed batch can fill a truncated partition, which would hide the loss from the next one.
            context.topicWatch().sent(sql, earlierEnds, kafka.acked());
        }
        if (holding) {
            progress.holdUnpublished(batch.unpublishedLetters());
        }
        return new ShardPoller.Outcome(block(batch), holding && batch.hasLetters());
    }

    /** Returns the errors of refused records by their index; empty if Kafka has all records. */
    private Map<Integer, Exception> commitAndMark(Batch.Part part) throws SQLException {
        // If the lease has outlasted the read, no successor had held any of these events. The check also makes them
        // durable, which they need not be yet if their writer has synchronous_commit=off.
        if (ShardTable.batchIfLeased(sql.connection(), sql.table(), lease).isEmpty()) {
            throw new SQLException("Shard " + lease.shard() + " was taken over by another instance");
        }
        BatchNote note = progress.prepare(part, holding);
        Map<Integer, Exception> refused = kafka.publish(part.records(), note);
        if (refused.isEmpty()) {
            // Step 4. If the relay crashes just before it, the next session marks the events in step 2.
            progress.mark(note);
            context.counts().add(RelayMetric.PUBLISHED, part.rows().size());
            context.counts().add(RelayMetric.BATCHES, 1);
            context.counts().add(RelayMetric.DEAD_LETTERS, part.letters().size());
        }
        return refused;
    }

    private Set<AggregateKey> block(Batch batch) throws SQLException {
        Map<EventRow, String> failures = batch.failures();
        if (!failures.isEmpty()) {
            rows.countAttempt(failures.keySet().stream().map(EventRow::seq).toList());
            context.counts().add(RelayMetric.FAILED_ATTEMPTS, failures.size());
        }
        Instant now = Instant.now();
        blocked.add(batch, now);
        failures.forEach((row, why) -> log.failed(row, why, batch.refusedTypes().containsValue(row.aggregate()), now));
        return Stream.concat(failures.keySet().stream(), batch.postponed().stream())
                .map(EventRow::aggregate)
                .collect(Collectors.toSet());
    }

    /** The lock that asks writers to notify this shard. */
    IdleLock idleLock() {
        return idleLock;
    }

    @Override
    public void close() throws SQLException {
        try {
            kafka.close();
        } finally {
            sql.connection().close();
        }
    }
}
