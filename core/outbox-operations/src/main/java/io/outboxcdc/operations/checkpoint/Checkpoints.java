package io.outboxcdc.operations.checkpoint;

import io.outboxcdc.admin.catalog.CatalogReader;
import io.outboxcdc.admin.deadletter.DeadLetterJournal;
import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.internal.read.AuditReading;
import io.outboxcdc.admin.kafka.TopicScanner.Range;
import io.outboxcdc.admin.model.Destination;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.admin.model.Shard;
import io.outboxcdc.admin.model.TableId;
import io.outboxcdc.operations.delivery.Search;
import io.outboxcdc.operations.table.MappedTable;
import io.outboxcdc.operations.table.Transactions;
import io.outboxcdc.operations.topic.EventTopics;
import io.outboxcdc.operations.topic.TopicLog;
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
import java.util.StringJoiner;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * The audit's checkpoints, for commands that start from one. They are stored with the rows, so a failover or restore takes
 * both back together. Kafka can go back on its own, so use only what {@link #validIn} returns.
 */
public final class Checkpoints {

    /**
     * A row of {@code outbox_audit_mark}.
     *
     * @param storedBy the transaction that stored it, which began after all compared rows had been delivered
     * @param complete false if backdated rows since the last complete checkpoint were skipped
     * @param unproven the total of rows without a record, and of repairs
     * @param unlisted the total of rows without a record that have no finding either
     */
    record Stored(
            long xid,
            Instant takenAt,
            boolean complete,
            long storedBy,
            Instant storedAt,
            long unproven,
            long unlisted,
            String starts,
            String ends) {}

    public static final Checkpoints NONE = new Checkpoints(List.of());

    /** Selects checkpoints. Very old ones are omitted, because rows store only 32 bits of their transaction id. */
    private static final String SELECT = """
            WITH repair (xact) AS MATERIALIZED (%s)
            SELECT before_xid, taken_at, complete, before_xid + age(before_xid::text::xid8::xid) - age(written_xid), stored_at,
                unverified + missing + (SELECT count(*) FROM repair WHERE age(xact) > age(before_xid::text::xid8::xid)),
                unverified - %s, starts, ends
            FROM %s AS mark JOIN %s AS state USING (pipeline)
            WHERE pipeline = ? AND mark.xmin = written_xid
                AND pg_snapshot_xmax(pg_current_snapshot())::text::bigint - before_xid BETWEEN 0 AND %s AND %s
            ORDER BY 1""";

    /**
     * Excludes checkpoints from before a table change. A rename, or attaching an existing table, brings in rows of old
     * transactions that the audit has not seen.
     */
    private static final String SAME_TABLE = """
             AND NOT EXISTS (
                SELECT FROM (
                    SELECT xmin FROM pg_type WHERE typrelid = %1$s::regclass
                    UNION ALL
                    SELECT i.xmin FROM pg_partition_tree(%1$s::regclass) JOIN pg_inherits i ON inhrelid = relid
                    JOIN pg_attribute a ON attrelid = relid AND attnum = -1 WHERE i.xmin <> a.xmin) AS change (xact)
                WHERE age(xact) BETWEEN 0 AND age(before_xid::text::xid8::xid))""";

    private static final String NO_REPAIRS = "SELECT NULL::xid";

    private final List<Stored> oldestFirst;

    private Checkpoints(List<Stored> oldestFirst) {
        this.oldestFirst = oldestFirst;
    }

    /**
     * Reads the checkpoints from which a command may start to read. The first one is omitted, because it was stored without
     * waiting for delivery.
     */
    public static Checkpoints read(Connection connection, List<MappedTable> tables, List<String> slots)
            throws SQLException {
        return slots.stream().map(slot -> Shard.of(slot).base()).distinct().count() == 1
                ? new Checkpoints(read(connection, tables, slots.get(0), NO_REPAIRS, "verified > 0"))
                : NONE;
    }

    /** Reads the checkpoints by which a recovery may skip rows: only those taken of these same tables, with the current routing. */
    public static Checkpoints ofCurrentRouting(
            Connection connection, List<MappedTable> tables, String slot, Pipeline pipeline) throws SQLException {
        String routing = "routing = '" + routing(pipeline, tables) + "' AND before_xid >= routed_xid";
        return countable(read(connection, tables, slot, repairs(connection, tables), routing + sameTables(tables)));
    }

    /** Reads the checkpoints that vouch for rows of these tables. */
    static Checkpoints ofAnyRouting(Connection connection, List<MappedTable> tables, String slot) throws SQLException {
        return countable(read(connection, tables, slot, NO_REPAIRS, "true" + sameTables(tables)));
    }

    /** The digest with which the audit notices a change of routing. */
    public static UUID routing(Pipeline pipeline, List<MappedTable> tables) {
        return UUID.nameUUIDFromBytes((RoutingDigest.of(pipeline.settings().raw()) + " "
                        + tables.stream().map(MappedTable::id).toList())
                .getBytes(StandardCharsets.UTF_8));
    }

    public boolean isEmpty() {
        return oldestFirst.isEmpty();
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
            for (int size = oldestFirst.size(), step = 1; size > 0; size -= step, step *= 2) {
                Checkpoints candidates = new Checkpoints(oldestFirst.subList(0, size));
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
    public String precede(String xact) {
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

    List<Stored> all() {
        return oldestFirst;
    }

    /** The topics in which the audit has read records. */
    Set<String> topics() {
        return offsets(last().ends(), LogPositions.Entry::last).entrySet().stream()
                .filter(last -> last.getValue() >= 0)
                .map(last -> last.getKey().topic())
                .collect(Collectors.toSet());
    }

    Checkpoints takeWhile(Predicate<Stored> condition) {
        return new Checkpoints(oldestFirst.stream().takeWhile(condition).toList());
    }

    /**
     * The offsets just after the last records that the audit read. Reading must not start later, because a truncation after those
     * records goes undetected, and new records reuse its offsets.
     */
    static Map<TopicPartition, Long> starts(Stored checkpoint) {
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

    /**
     * A query for the transactions that reinserted rows. They do not count as verified, because the audit can mistake an earlier
     * record or dead letter for their delivery.
     */
    static String repairs(Connection connection, List<MappedTable> tables) throws SQLException {
        StringJoiner query = new StringJoiner(" UNION ").add(NO_REPAIRS);
        for (MappedTable table : tables) {
            DeadLetterJournal journal = DeadLetterJournal.of(connection, table.id());
            if (journal.exists()) {
                query.add("SELECT xmin FROM " + journal.table().sql() + " WHERE state = 'redriven'");
            }
            TableId origins = DeadLetterJournal.beside(table.id(), "_origin");
            if (Sql.exists(connection, origins, "first_xact") && new CatalogReader(connection).isReadable(origins)) {
                query.add("SELECT xmin FROM " + origins.sql());
            }
        }
        return query.toString();
    }

    private Stored last() {
        return oldestFirst.get(oldestFirst.size() - 1);
    }

    private static String sameTables(List<MappedTable> tables) {
        return tables.stream()
                .map(table -> " " + SAME_TABLE.formatted(Sql.literal(table.id().sql())))
                .collect(Collectors.joining());
    }

    /**
     * Omits the incomplete checkpoints that a complete one follows. The backdated rows that they skipped are counted only in that
     * one, so their own totals do not describe their transactions.
     */
    private static Checkpoints countable(List<Stored> all) {
        long swept = all.stream()
                .filter(Stored::complete)
                .mapToLong(Stored::xid)
                .max()
                .orElse(0);
        return new Checkpoints(all.stream()
                .filter(each -> each.complete() || each.xid() > swept)
                .toList());
    }

    private static List<Stored> read(
            Connection connection, List<MappedTable> tables, String slot, String repairs, String condition)
            throws SQLException {
        Optional<TableId> home = AuditReading.home(
                connection, tables.stream().map(MappedTable::id).toList(), slot);
        if (home.isEmpty()) {
            return List.of();
        }
        TableId marks = Sql.related(home.get(), "audit_mark");
        return Sql.list(
                connection,
                SELECT.formatted(
                        repairs,
                        Sql.exists(connection, marks, "listed") ? "listed" : "0",
                        marks.sql(),
                        Sql.related(home.get(), "audit_state").sql(),
                        Transactions.MAX_AGE,
                        condition),
                row -> new Stored(
                        row.getLong(1),
                        row.getObject(2, OffsetDateTime.class).toInstant(),
                        row.getBoolean(3),
                        row.getLong(4),
                        row.getObject(5, OffsetDateTime.class).toInstant(),
                        row.getLong(6),
                        row.getLong(7),
                        row.getString(8),
                        row.getString(9)),
                Shard.of(slot).base());
    }
}
