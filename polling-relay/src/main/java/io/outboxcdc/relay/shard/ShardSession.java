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
import io.outboxcdc.relay.publish.ShardPublisher;
import io.outboxcdc.relay.serve.RelayMetric;
import org.apache.kafka.common.KafkaException;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Publishes one shard, from its acquisition until the first database or Kafka failure. These steps publish each event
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
 * <p>Not thread-safe.
 */
final class ShardSession implements AutoCloseable {

    private final RelayContext context;
    private final BlockedAggregates blocked;
    private final Connection connection;
    private final ShardRows rows;
    private final EventRecords records;
    private final ShardPublisher publisher;
    private final IdleLock idleLock;
    private final boolean holding;
    private final ShardProgress progress;
    private final BatchSender sender;
    private final ShardPoller poller;
    private final FailureLog log = new FailureLog();

    private ShardSession(
            RelayContext context,
            Lease lease,
            BlockedAggregates blocked,
            Connection connection,
            OutboxLayout layout,
            ShardPublisher publisher,
            long marked)
            throws SQLException {
        this.context = context;
        int shard = lease.shard();
        this.blocked = blocked;
        this.connection = connection;
        this.rows = new ShardRows(connection, shard, layout);
        this.records = RelayContext.records(
                context.configuration(), layout, context.configuration().router());
        this.publisher = publisher;
        this.idleLock = new IdleLock(connection, context.table(), shard);
        Statements sql = new Statements(connection, context.table());
        OptionalInt holdLimit = context.configuration().holdLimit();
        this.holding = holdLimit.isPresent();
        Holds holds = new Holds(sql, lease, layout.shards(), holdLimit.orElse(0));
        this.progress = new ShardProgress(sql, lease, rows, holds, marked);
        Configuration configuration = context.configuration();
        this.sender = new BatchSender(
                this::publish,
                new KnownRefusals(configuration.kafka()),
                configuration.pauses().longestRetry());
        this.poller = new ShardPoller(
                rows,
                new BacklogReader(sql, rows, System::nanoTime),
                holds,
                blocked,
                holding,
                configuration.batches(),
                records.fetchLimit(),
                this::publish);
        // A process that froze while it locked the shard's row would keep other instances from acquiring the shard.
        sql.run("SET idle_in_transaction_session_timeout = "
                + context.configuration().lease().toMillis());
        if (holding) {
            holds.resume();
        } else {
            HoldChecks.requireNone(sql, layout.shards(), shard);
        }
    }

    /**
     * Opens a session for a leased shard.
     *
     * @return empty if the lease was lost; that is checked first, to avoid fencing the new owner
     * @throws KafkaException if Kafka is unavailable, or is not the cluster that the database records
     */
    static Optional<ShardSession> open(RelayContext context, Lease lease, BlockedAggregates blocked)
            throws SQLException {
        Connection connection = context.connect();
        try {
            context.cluster().require(new Statements(connection, context.table()));
            if (ShardTable.batch(connection, context.table(), lease).isEmpty()) {
                connection.close();
                return Optional.empty();
            }
            return takeOver(context, lease, blocked, connection);
        } catch (SQLException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    private static Optional<ShardSession> takeOver(
            RelayContext context, Lease lease, BlockedAggregates blocked, Connection connection) throws SQLException {
        OutboxLayout layout = layout(context, connection);
        Configuration configuration = context.configuration();
        String position = configuration.topics().position();
        context.topics().problem(position, 0).ifPresent(problem -> {
            throw new KafkaException("Cannot publish without " + position + ": " + problem);
        });
        ShardPublisher publisher =
                new ShardPublisher(configuration.kafka(), configuration.name(), lease.shard(), position);
        try {
            OptionalLong marked = ShardTable.batch(connection, context.table(), lease);
            if (marked.isEmpty()) {
                publisher.close();
                connection.close();
                return Optional.empty();
            }
            ShardSession session =
                    new ShardSession(context, lease, blocked, connection, layout, publisher, marked.getAsLong());
            session.idleLock.setIdleTimeout(idleTimeout(configuration));
            Optional<BatchNote> last = publisher.lastNote();
            if (last.isPresent()) {
                context.counts().add(RelayMetric.RECOVERED, session.progress.recover(last.get()));
            }
            session.poller.resume();
            return Optional.of(session);
        } catch (SQLException | RuntimeException e) {
            publisher.close();
            throw e;
        }
    }

    /** Rereads the layout, so that an altered column is not read with its former type. */
    private static OutboxLayout layout(RelayContext context, Connection connection) throws SQLException {
        List<String> problems = new ArrayList<>();
        OutboxLayout layout = OutboxLayout.read(
                        connection, context.table(), context.configuration().columns(), problems)
                .orElseThrow(() -> new SQLException("The outbox was altered: " + String.join("; ", problems)));
        if (layout.shards() != context.layout().shards()) {
            throw new SQLException("The number of shards has changed since this instance started");
        }
        return layout;
    }

    /**
     * The idle timeout of a sleeping shard's database session. It exceeds both the poll interval and the time that a takeover needs.
     */
    private static Duration idleTimeout(Configuration configuration) {
        return configuration.lease().plus(configuration.pauses().longestPoll()).multipliedBy(3);
    }

    /**
     * Publishes the next events.
     *
     * @return the number of events read, including those that could not be published
     * @throws KafkaException if Kafka failed; close the session
     * @throws SQLException if the database failed; close the session
     */
    int publishNext() throws SQLException {
        return poller.poll();
    }

    private Set<AggregateKey> publish(List<EventRow> events, boolean byType) throws SQLException {
        if (events.isEmpty()) {
            return Set.of();
        }
        // While Kafka is slow, the database session must not reach a sleeping shard's idle timeout.
        idleLock.end();
        Batch batch = Batch.of(
                events, records, context.topics()::problem, Instant.now(), holding, byType && records.routesByType());
        sender.send(batch);
        if (holding) {
            progress.holdUnpublished(batch.unpublishedLetters());
        }
        return block(batch);
    }

    private Map<Integer, Exception> publish(Batch.Part part) throws SQLException {
        BatchNote note = progress.prepare(part, holding);
        Map<Integer, Exception> refused = publisher.publish(part.records(), note);
        if (refused.isEmpty()) {
            progress.mark(note);
            count(part);
        }
        return refused;
    }

    /** The lock that asks writers to notify this shard. */
    IdleLock idleLock() {
        return idleLock;
    }

    private void count(Batch.Part part) {
        context.counts().add(RelayMetric.PUBLISHED, part.rows().size());
        context.counts().add(RelayMetric.BATCHES, 1);
        context.counts().add(RelayMetric.DEAD_LETTERS, part.letters().size());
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

    @Override
    public void close() throws SQLException {
        try {
            publisher.close();
        } finally {
            connection.close();
        }
    }
}
