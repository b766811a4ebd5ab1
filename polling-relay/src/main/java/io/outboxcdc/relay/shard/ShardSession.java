package io.outboxcdc.relay.shard;

import io.outboxcdc.relay.config.Configuration;
import io.outboxcdc.relay.core.AggregateKey;
import io.outboxcdc.relay.core.BatchNote;
import io.outboxcdc.relay.core.EventRow;
import io.outboxcdc.relay.database.Lease;
import io.outboxcdc.relay.database.OutboxLayout;
import io.outboxcdc.relay.database.ShardRows;
import io.outboxcdc.relay.database.ShardTable;
import io.outboxcdc.relay.database.Sleep;
import io.outboxcdc.relay.database.Statements;
import io.outboxcdc.relay.hold.HoldChecks;
import io.outboxcdc.relay.hold.HoldLimitException;
import io.outboxcdc.relay.hold.Holds;
import io.outboxcdc.relay.publish.EventRecords;
import io.outboxcdc.relay.publish.Publication;
import io.outboxcdc.relay.publish.Refusals;
import io.outboxcdc.relay.serve.RelayMetric;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;

/**
 * One shard, from taking it over to the first failure of database or Kafka. Each event is published once, however many
 * sessions of however many instances there are:
 *
 * <ol>
 *   <li>Kafka lets only the session that began last commit. What an earlier one had open is aborted when it begins.
 *   <li>It then reads the note of the last batch, which was committed together with that batch. When its number is the one
 *       after the last that is marked in the database, its events are marked now.
 *   <li>Only then are events read: those that are not marked. So none of them is in any batch before.
 *   <li>Events are marked only after Kafka has said that their batch is committed.
 * </ol>
 *
 * <p>Not thread-safe.
 */
final class ShardSession implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ShardSession.class);

    /** Of one batch and one cause: where a topic is missing, thousands of events may say so. */
    private static final int MOST_TOLD = 10;

    private final RelayContext context;
    private final BlockedAggregates blocked;
    private final Connection connection;
    private final ShardRows rows;
    private final EventRecords records;
    private final Publication publication;
    private final Sleep sleep;
    private final boolean holding;
    private final Holds holds;
    private final ShardProgress progress;

    private ShardSession(
            RelayContext context,
            Lease lease,
            BlockedAggregates blocked,
            Connection connection,
            OutboxLayout layout,
            Publication publication,
            long marked)
            throws SQLException {
        this.context = context;
        int shard = lease.shard();
        this.blocked = blocked;
        this.connection = connection;
        this.rows = new ShardRows(connection, shard, layout);
        this.records = RelayContext.records(
                context.configuration(), layout, context.configuration().router());
        this.publication = publication;
        this.sleep = new Sleep(connection, context.table(), shard);
        Statements sql = new Statements(connection, context.table());
        OptionalInt holdLimit = context.configuration().holdLimit();
        this.holding = holdLimit.isPresent();
        this.holds = new Holds(sql, lease, layout.shards(), holdLimit.orElse(0));
        this.progress = new ShardProgress(sql, lease, rows, holds, marked);
        // A process that freezes in a fenced transaction would keep others from taking the shard.
        sql.run("SET idle_in_transaction_session_timeout = "
                + context.configuration().lease().toMillis());
        if (holding) {
            holds.resume();
        } else {
            HoldChecks.requireNone(sql, layout.shards(), shard);
        }
    }

    /**
     * Takes a shard over.
     *
     * @return empty when the lease is over; then nobody is fenced
     * @throws KafkaException if Kafka does not answer
     */
    static Optional<ShardSession> open(RelayContext context, Lease lease, BlockedAggregates blocked)
            throws SQLException {
        Connection connection = context.configuration().database().connect();
        try {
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
        Publication publication = new Publication(configuration.kafka(), configuration.name(), lease.shard(), position);
        try {
            OptionalLong marked = ShardTable.batch(connection, context.table(), lease);
            if (marked.isEmpty()) {
                publication.close();
                connection.close();
                return Optional.empty();
            }
            ShardSession session =
                    new ShardSession(context, lease, blocked, connection, layout, publication, marked.getAsLong());
            session.sleep.endWhenSilentFor(silence(configuration));
            Optional<BatchNote> last = publication.lastNote();
            if (last.isPresent()) {
                context.counts().add(RelayMetric.RECOVERED, session.progress.recover(last.get()));
            }
            return Optional.of(session);
        } catch (SQLException | RuntimeException e) {
            publication.close();
            throw e;
        }
    }

    /** As it is now: a column that was altered would be read as what it was. */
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

    /** Longer than the pauses between two looks, and than it takes others to have the shard. */
    private static Duration silence(Configuration configuration) {
        return configuration.lease().plus(configuration.pauses().longestPoll()).multipliedBy(3);
    }

    /**
     * Publishes the next events.
     *
     * @return how many there were, those that could not be published among them
     * @throws KafkaException if Kafka failed: the session is over
     * @throws SQLException if the database failed: the session is over
     */
    int publishNext() throws SQLException {
        Configuration.Batches most = context.configuration().batches();
        Instant now = context.clock().instant();
        Set<AggregateKey> waiting = blocked.at(now);
        List<EventRow> next = rows.read(waiting, most.mostRows(), most.mostBytes(), records.fetchLimit());
        List<EventRow> free = holds.admit(next);
        int released = publish(
                holds.release(
                        waiting, most.mostRows(), ids -> rows.readByIds(ids, most.mostBytes(), records.fetchLimit())),
                now);
        publish(free, now);
        return Math.max(next.size() + released, holds.isReleasing() ? 1 : 0);
    }

    private int publish(List<EventRow> next, Instant now) throws SQLException {
        Batch batch = Batch.of(next.subList(0, BatchNote.fitting(next)), records, context.topics(), now, holding);
        publish(batch);
        if (holding) {
            progress.holdUnpublished(batch.failedLetters());
        }
        block(batch.failures());
        return next.size();
    }

    /** In one transaction, unless something is refused and it has to be found out what. */
    private void publish(Batch batch) throws SQLException {
        int most = batch.size();
        while (!batch.isEmpty()) {
            Batch.Part part = batch.first(most);
            BatchNote note;
            try {
                note = progress.prepare(part, holding);
            } catch (HoldLimitException e) {
                // Everything before the letter that exceeds the limit is still published.
                most = part.rows().size() / 2;
                if (most == 0) {
                    throw e;
                }
                continue;
            }
            Map<Integer, Exception> refused = publication.publish(part.records(), note);
            if (refused.isEmpty()) {
                progress.mark(note);
                count(part);
                batch.remove(part);
                most = part.rows().size() * 2;
            } else if (refused.size() == 1 || refused.values().stream().allMatch(Refusals::isOfRecordAlone)) {
                batch.leaveOut(refused);
            } else {
                most = part.rows().size() / 2;
            }
        }
    }

    /** Whether writers call when there is something. */
    Sleep sleep() {
        return sleep;
    }

    /** How many aggregates wait behind an event that failed. */
    int blockedAggregates() {
        return blocked.at(context.clock().instant()).size();
    }

    private void count(Batch.Part part) {
        context.counts().add(RelayMetric.PUBLISHED, part.rows().size());
        context.counts().add(RelayMetric.BATCHES, 1);
        context.counts().add(RelayMetric.DEAD_LETTERS, part.letters().size());
    }

    private void block(Map<EventRow, String> failures) throws SQLException {
        if (failures.isEmpty()) {
            return;
        }
        rows.countAttempt(failures.keySet().stream().map(EventRow::seq).toList());
        context.counts().add(RelayMetric.FAILED_ATTEMPTS, failures.size());
        Instant now = context.clock().instant();
        Map<String, Integer> told = new HashMap<>();
        failures.forEach((row, why) -> {
            AggregateKey aggregate = row.aggregate();
            blocked.block(aggregate, row.attempts() + 1, now);
            if (told.merge(why, 1, Integer::sum) <= MOST_TOLD) {
                LOG.warn(
                        "Event {} of aggregate type {} was not published, attempt {}; its aggregate is blocked: {}",
                        row.id(),
                        aggregate.type(),
                        row.attempts() + 1,
                        why);
            }
        });
        told.forEach((why, events) -> {
            if (events > MOST_TOLD) {
                LOG.warn(
                        "{} more events were not published, and their aggregates are blocked: {}",
                        events - MOST_TOLD,
                        why);
            }
        });
    }

    @Override
    public void close() throws SQLException {
        try {
            publication.close();
        } finally {
            connection.close();
        }
    }
}
