package io.outboxcdc.client.inbox;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Statements that lock lanes by their heads. They skip a head that is locked, has changed, or is no longer first, as after a failover. */
final class LaneLocks {
    /** The {@code + 0} keeps the planner from using an index for {@code seq}. */
    private static final String LOCKED = """
            WITH locked AS (
                SELECT head.* FROM unnest(?::uuid[], ?::bigint[], ?::text[]) AS wanted (lane, seq, version) CROSS JOIN LATERAL (
                    SELECT ctid AS row_id, lane FROM %1$s
                    WHERE ctid = (SELECT ctid FROM %1$s WHERE consumer = ? AND lane BETWEEN wanted.lane AND wanted.lane
                                  ORDER BY lane, seq LIMIT 1)
                      AND seq + 0 = wanted.seq AND xmin::text = wanted.version AND (? OR NOT %2$s)
                    FOR UPDATE SKIP LOCKED) AS head)
            """;

    private static final String LOCK = LOCKED + "SELECT lane FROM locked";

    private static final String TAKE = LOCKED + """
            DELETE FROM %1$s WHERE ctid = (SELECT row_id FROM locked)
            RETURNING ctid::text AS row_id, seq, lane, attempts, true AS due, message_id, topic, record_partition, record_offset,
                record_time, record_key, record_value, header_names, header_values""";

    private static final String POSTPONE = LOCKED + """
            UPDATE %1$s SET next_attempt_at = clock_timestamp() + ? * interval '1 millisecond'
            WHERE ctid = ANY (ARRAY(SELECT row_id FROM locked))""";

    private final String consumer;
    private final String lockSql;
    private final String takeSql;
    private final String postponeSql;

    LaneLocks(Inbox inbox) {
        String table = inbox.table().related("message").sql();
        this.consumer = inbox.consumer();
        this.lockSql = LOCK.formatted(table, LaneHead.TOUCHED);
        this.takeSql = TAKE.formatted(table, LaneHead.TOUCHED);
        this.postponeSql = POSTPONE.formatted(table, LaneHead.TOUCHED);
    }

    /** Adds the lanes that it locks to {@code locked}. */
    RoundTrip lock(List<LaneHead> heads, List<UUID> locked) {
        return IndexPlans.around(new RoundTrip()
                .query(lockSql, values(heads, true), row -> locked.add(row.getObject("lane", UUID.class))));
    }

    /** Deletes the head, and adds it to {@code taken}. */
    RoundTrip take(LaneHead head, boolean evenIfTouched, List<StoredMessage> taken) {
        return IndexPlans.around(new RoundTrip()
                .query(takeSql, values(List.of(head), evenIfTouched), row -> taken.add(MessageStore.stored(row))));
    }

    RoundTrip postpone(List<LaneHead> heads, long millis) {
        List<Object> values = values(heads, true);
        values.add(millis);
        return IndexPlans.around(new RoundTrip().add(postponeSql, values, executed -> {}));
    }

    private List<Object> values(List<LaneHead> heads, boolean evenIfTouched) {
        return new ArrayList<>(List.of(
                heads.stream().map(head -> head.lane().toString()).toArray(String[]::new),
                heads.stream().mapToLong(LaneHead::seq).toArray(),
                heads.stream().map(LaneHead::version).toArray(String[]::new),
                consumer,
                evenIfTouched));
    }
}
