package io.outboxcdc.delivery.checkpoint;

import io.outboxcdc.delivery.rule.Search;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.Transactions;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.delivery.topic.TopicLog;
import io.outboxcdc.pipeline.kafka.TopicScanner.Range;
import io.outboxcdc.pipeline.model.Destination;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.internal.task.RoutingDigest;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;

import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * The audit's checkpoints, for commands that start from one. They are stored with the rows, so a failover or restore takes
 * both back together. Kafka can go back on its own, so use only what {@link #validIn} returns. They are sorted oldest first.
 */
public record Checkpoints(List<StoredCheckpoint> all) {

    public static final Checkpoints NONE = new Checkpoints(List.of());

    /**
     * Reads the checkpoints from which a command may start to read. The first one is omitted, because it was stored without
     * waiting for delivery.
     */
    public static Checkpoints read(Connection connection, List<MappedTable> tables, List<String> slots)
            throws SQLException {
        return slots.stream().map(slot -> Shard.of(slot).base()).distinct().count() == 1
                ? new Checkpoints(CheckpointQuery.read(connection, tables, slots.get(0), List.of()).stream()
                        .filter(StoredCheckpoint::hasVerified)
                        .toList())
                : NONE;
    }

    /** Reads the checkpoints by which a recovery may skip rows: only those taken of these same tables, with the current routing. */
    public static Checkpoints ofCurrentRouting(
            Connection connection, List<MappedTable> tables, String slot, Pipeline pipeline) throws SQLException {
        Optional<UUID> current = Optional.of(routing(pipeline, tables));
        List<String> repairs = repairs(connection, tables);
        return new Checkpoints(
                CheckpointQuery.countable(CheckpointQuery.read(connection, tables, slot, repairs).stream()
                        .filter(each -> each.routing().equals(current))
                        .toList()));
    }

    /** Reads the checkpoints that vouch for rows of these tables. */
    static Checkpoints ofAnyRouting(Connection connection, List<MappedTable> tables, String slot) throws SQLException {
        return new Checkpoints(CheckpointQuery.countable(CheckpointQuery.read(connection, tables, slot, List.of())));
    }

    /** The transactions that reinserted rows of these tables. */
    public static List<String> repairs(Connection connection, List<MappedTable> tables) throws SQLException {
        return Sql.texts(connection, CheckpointQuery.repairs(connection, tables));
    }

    /** A digest of what decides whether, where and how often a row is published. The audit notices a change of routing by it. */
    public static UUID routing(Pipeline pipeline, List<MappedTable> tables) {
        List<String> names = tables.stream().map(table -> table.id().unquoted()).toList();
        return UUID.nameUUIDFromBytes(
                (RoutingDigest.of(pipeline.settings().raw()) + " " + names).getBytes(StandardCharsets.UTF_8));
    }

    public boolean isEmpty() {
        return all.isEmpty();
    }

    /** The checkpoints that were stored before both this transaction and this time. */
    public Checkpoints before(long xid, Instant time) {
        return takeWhile(each -> each.storedBy() < xid && each.storedAt().isBefore(time));
    }

    /**
     * The checkpoints that precede all rows of {@code query}, which returns transaction ids and creation times. Empty if it
     * returns no row. A time in the future is treated as arbitrarily old.
     */
    public Optional<Checkpoints> beforeRows(Connection connection, String query) throws SQLException {
        return Sql.first(
                connection,
                "SELECT min(" + Transactions.full("xact")
                        + "), min(CASE WHEN written BETWEEN 'epoch' AND clock_timestamp() THEN written ELSE 'epoch' END)"
                        + " FROM (" + query + ") AS event (xact, written) HAVING count(*) > 0",
                row -> before(
                        row.getLong(1), row.getObject(2, OffsetDateTime.class).toInstant()));
    }

    /** The checkpoints that were stored before any partition of these topics passed this offset. */
    public Checkpoints beforeOffset(Set<String> topics, long offset) {
        return takeWhile(each -> offsets(each.ends(), LogPositions.Entry::next).entrySet().stream()
                .noneMatch(end -> end.getValue() > offset
                        && Destination.matches(topics, end.getKey().topic())));
    }

    /**
     * The checkpoints up to a recent one whose records Kafka still has. Each test reads every partition, so the search goes back
     * in doubling steps.
     */
    public Checkpoints validIn(TopicLog log, EventTopics topics) throws SQLException, InterruptedException {
        try {
            for (int size = all.size(), step = 1; size > 0; size -= step, step *= 2) {
                Checkpoints candidates = new Checkpoints(all.subList(0, size));
                List<Range> ranges = log.ranges(
                        candidates.topics().stream().filter(topics::contains).collect(Collectors.toSet()));
                if (LogPositions.parse(candidates.last().ends()).holdIn(log, ranges, topics)) {
                    return candidates;
                }
            }
            return NONE;
        } catch (AuthorizationException e) {
            // The monitor may read topics that this user does not need.
            return NONE;
        }
    }

    /** When the last checkpoint was stored. */
    public Instant time() {
        return last().storedAt();
    }

    /** The SQL condition that transaction {@code xact} is at or after the last checkpoint. */
    public String sinceLast(String xact) {
        return Transactions.since(xact, last().xid());
    }

    /** The offsets from which to read the records of transactions at or after the last checkpoint. */
    public Map<TopicPartition, Long> starts() {
        return starts(last());
    }

    /** The records of transactions that committed after {@link #time} follow these offsets, unless Kafka has been truncated. */
    public Map<TopicPartition, Long> ends() {
        return offsets(last().ends(), LogPositions.Entry::next);
    }

    /** The note that a command prints when it starts from the last checkpoint. */
    public String note() {
        return "Started from the audit's checkpoint of " + time().truncatedTo(ChronoUnit.SECONDS)
                + ". To ignore checkpoints, pass --full.";
    }

    /** A search of whole topics, in which the records of rows that are newer than the last checkpoint follow its offsets. */
    Search search() {
        return new Search(range -> 0, last().takenAt(), LogPositions.parse(last().starts())::next);
    }

    /** The topics in which the audit has read records. */
    Set<String> topics() {
        return offsets(last().ends(), LogPositions.Entry::last).entrySet().stream()
                .filter(last -> last.getValue() >= 0)
                .map(last -> last.getKey().topic())
                .collect(Collectors.toSet());
    }

    Checkpoints takeWhile(Predicate<StoredCheckpoint> condition) {
        return new Checkpoints(all.stream().takeWhile(condition).toList());
    }

    /**
     * The offsets just after the last records that the audit read. Reading must not start later, because a truncation after those
     * records goes undetected, and new records reuse its offsets.
     */
    static Map<TopicPartition, Long> starts(StoredCheckpoint checkpoint) {
        return offsets(checkpoint.starts(), entry -> entry.last() + 1);
    }

    static Map<TopicPartition, Long> offsets(String positions, ToLongFunction<LogPositions.Entry> offset) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        LogPositions.parse(positions)
                .topics()
                .forEach((id, partitions) -> partitions.forEach((partition, entry) ->
                        offsets.put(new TopicPartition(LogPositions.name(id), partition), offset.applyAsLong(entry))));
        return offsets;
    }

    private StoredCheckpoint last() {
        return all.getLast();
    }
}
