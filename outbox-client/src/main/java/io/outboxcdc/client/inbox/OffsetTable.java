package io.outboxcdc.client.inbox;

import io.outboxcdc.client.internal.MessageTrace;
import io.outboxcdc.sql.internal.task.Jdbc;
import org.apache.kafka.common.TopicPartition;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** The table {@code inbox_offset}, for one consumer. */
final class OffsetTable {

    /** The hint makes Pgpool send the transaction's query to the primary. */
    private static final String ON_PRIMARY = "/*NO LOAD BALANCE*/ ";

    /** Checks that the table is usable before it is read, so that a database with older SQL does not log an error at each check. */
    private static final String ACCESS = ON_PRIMARY + """
            SELECT pg_is_in_recovery(), t IS NOT NULL, has_table_privilege(t, 'SELECT') AND has_table_privilege(t, 'INSERT')
                AND has_table_privilege(t, 'UPDATE') AND NOT row_security_active(t)
            FROM to_regclass(?) AS t""";

    private static final String READ = ON_PRIMARY + """
            SELECT topic, record_partition, range_id, first_offset, next_offset, group_id,
                coalesce(nullif(newest_time, -1), extract(epoch FROM updated_at) * 1000)::bigint
            FROM %s
            WHERE consumer = ? AND (topic, record_partition) IN (SELECT * FROM unnest(?::text[], ?::int[]))
            ORDER BY updated_at DESC""";

    /**
     * The number of offsets in a segment. A row's key includes the segment in which its range ends. While an old snapshot such as
     * a backup's prevents cleanup, an update visits every earlier version with the same key, so a fixed key would make each claim
     * slower than the last. Stored rows depend on this value.
     */
    private static final int SEGMENT_OFFSETS = 4096;

    /**
     * Appends offsets to a range. The returned {@code first_offset} reveals lost commits. If the stored range ends before the
     * appended offsets, no row is returned. If it is missing or ends in another segment, a new row is inserted, which starts
     * later than the caller's range. An upsert takes no predicate locks, which would make serializable transactions of different
     * partitions conflict. Sorting prevents deadlocks.
     */
    private static final String EXTEND = """
            INSERT INTO %s AS stored (consumer, topic, record_partition, range_id, first_offset, next_offset, segment,
                newest_time, group_id)
            SELECT ?, *, ? FROM %s AS added %s
            ON CONFLICT (consumer, topic, record_partition, range_id, segment) DO UPDATE
            SET next_offset = greatest(stored.next_offset, excluded.next_offset),
                segment = greatest(stored.next_offset, excluded.next_offset) / %s,
                newest_time = greatest(stored.newest_time, excluded.newest_time), group_id = excluded.group_id,
                updated_at = CASE WHEN stored.next_offset < excluded.next_offset THEN now() ELSE stored.updated_at END
            WHERE stored.next_offset >= excluded.first_offset
            RETURNING range_id, first_offset""";

    enum Access {
        GRANTED,
        DENIED,
        TABLE_MISSING
    }

    /**
     * The end of a group's newest range.
     *
     * @param newestTime no record of the range has a later timestamp
     */
    record LastClaim(long next, long newestTime) {}

    /** The stored ranges of some partitions, newest first. */
    record Snapshot(
            Access access, Map<TopicPartition, List<OffsetRange>> ranges, Map<TopicPartition, LastClaim> lastClaims) {

        List<OffsetRange> of(TopicPartition partition) {
            return ranges.getOrDefault(partition, List.of());
        }
    }

    /** A range that the database must already contain, its new end, and the latest timestamp of the added records or -1. */
    record Extension(TopicPartition partition, OffsetRange range, long next, long newestTime) {

        /** The segment of the row to update, or of the row to insert for a new range. */
        long segment() {
            return (range.isEmpty() ? next : range.next()) / SEGMENT_OFFSETS;
        }
    }

    private final InboxContext context;
    private final Inbox inbox;
    private final String group;
    private final String table;

    OffsetTable(InboxContext context, String group) {
        this.group = group;
        this.context = context;
        this.inbox = context.inbox();
        this.table = inbox.table().related("offset").sql();
    }

    String group() {
        return group;
    }

    Map<TopicPartition, LastClaim> lastClaims(Set<TopicPartition> partitions) throws SQLException {
        try {
            return partitions.isEmpty() ? Map.of() : read(partitions).lastClaims();
        } catch (RuntimeException e) {
            throw new SQLException(e);
        }
    }

    @SuppressWarnings("try") // The trace is only closed.
    Snapshot read(Set<TopicPartition> partitions) throws SQLException {
        try (MessageTrace _ = MessageTrace.unsampled(context.handler());
                Transaction transaction = Transaction.begin(context.dataSource())) {
            Access access = Jdbc.list(transaction.connection(), ACCESS, OffsetTable::access, table)
                    .get(0);
            Snapshot snapshot = new Snapshot(access, new HashMap<>(), new HashMap<>());
            if (access == Access.GRANTED) {
                new RoundTrip()
                        .query(READ.formatted(table), keysOf(List.copyOf(partitions)), row -> add(row, snapshot))
                        .run(transaction.connection());
            }
            transaction.rollBack();
            return snapshot;
        }
    }

    /** Extends ranges. It fails if the database has lost part of one, or another consumer has advanced it to a later segment. */
    RoundTrip extend(List<Extension> extensions) {
        ParameterRows<Extension> added = new ParameterRows<>(extensions)
                .column("text", each -> each.partition().topic())
                .column("int", each -> each.partition().partition())
                .column("uuid", each -> each.range().id())
                .column("bigint", each -> each.range().next())
                .column("bigint", Extension::next)
                .column("bigint", Extension::segment)
                .column("bigint", Extension::newestTime);
        return new RoundTrip()
                .add(
                        EXTEND.formatted(
                                table, added.sql(), extensions.size() == 1 ? "" : "ORDER BY 4", SEGMENT_OFFSETS),
                        added.values(List.of(inbox.consumer(), group), List.of()),
                        executed -> requireComplete(executed, extensions));
    }

    private static void requireComplete(Statement executed, List<Extension> extensions) throws SQLException {
        Map<UUID, Long> starts = new HashMap<>();
        try (ResultSet row = executed.getResultSet()) {
            while (row.next()) {
                starts.put(row.getObject(1, UUID.class), row.getLong(2));
            }
        }
        for (Extension each : extensions) {
            if (starts.getOrDefault(each.range().id(), Long.MAX_VALUE)
                    > each.range().first()) {
                throw new SQLException("The offsets stored for " + each.partition()
                        + " have changed, as after a failover or a rebalance. The next poll reconciles them.");
            }
        }
    }

    private static Access access(ResultSet row) throws SQLException {
        if (row.getBoolean(1)) {
            // A standby's replication lag would look like lost commits.
            throw new SQLException("The database is a standby. Connect the consumer to the primary.");
        }
        if (!row.getBoolean(2)) {
            return Access.TABLE_MISSING;
        }
        return row.getBoolean(3) ? Access.GRANTED : Access.DENIED;
    }

    private void add(ResultSet row, Snapshot snapshot) throws SQLException {
        TopicPartition partition = new TopicPartition(row.getString(1), row.getInt(2));
        snapshot.ranges()
                .computeIfAbsent(partition, key -> new ArrayList<>())
                .add(new OffsetRange(row.getObject(3, UUID.class), row.getLong(4), row.getLong(5)));
        // Rows of earlier releases name no group.
        if (row.getString(6) == null || row.getString(6).equals(group)) {
            snapshot.lastClaims().putIfAbsent(partition, new LastClaim(row.getLong(5), row.getLong(7)));
        }
    }

    private List<Object> keysOf(List<TopicPartition> partitions) {
        return List.of(
                inbox.consumer(),
                partitions.stream().map(TopicPartition::topic).toArray(String[]::new),
                partitions.stream().mapToInt(TopicPartition::partition).toArray());
    }
}
