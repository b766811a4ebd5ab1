package io.outboxcdc.sql.internal.task;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Optional;

/**
 * A slot's row in {@code outbox_slot}. Registering the slot again voids what tasks recorded earlier.
 *
 * @param registered the slot's position when it was registered
 * @param replayPending whether events may have been skipped, which includes a slot that has moved before its recovery list was published
 * @param delivered how far some task has read the slot; 0 if none has recorded it. Only the receipt says where the events went
 * @param movedOnPurpose whether {@code outboxctl slot} has since put the slot where it is
 * @param dropped whether a monitor has dropped the slot to save the disk, and no recovery has finished since
 */
public record SlotRow(
        String publication,
        long registered,
        Instant registeredAt,
        boolean replayPending,
        long delivered,
        boolean movedOnPurpose,
        boolean dropped,
        Optional<Receipt> receipt) {

    /** An action in the slot's log. Not {@code drop}, which says that an operator has taken over from an interrupted recovery. */
    public static final String EMERGENCY_DROP = "emergency drop";

    /** Reads the row as JSON, so that columns which older scripts lack are NULL. */
    private static final String READ = """
            SELECT publication_name, registered_lsn - '0/0', registered_at,
                (j ->> 'owes_events')::boolean OR (j ->> 'listed_at')::timestamptz = registered_at AND EXISTS (
                    SELECT FROM pg_replication_slots s WHERE s.slot_name = r.slot_name AND confirmed_flush_lsn > registered_lsn),
                CASE WHEN (j ->> 'delivered_at')::timestamptz > registered_at THEN (j ->> 'delivered_lsn')::pg_lsn - '0/0' END, %s,
                valid ->> 'connector', concat(valid ->> 'cluster'), (valid ->> 'lsn')::pg_lsn - '0/0',
                (valid ->> 'exactly_once')::boolean, concat(valid ->> 'loss'), valid::text, %s
            FROM %s r, to_jsonb(r) j, LATERAL (SELECT %s) AS checked (valid) WHERE slot_name = ?""";

    private static final String MOVED_ON_PURPOSE = """
            EXISTS (SELECT FROM %s l JOIN pg_replication_slots USING (slot_name)
                WHERE l.slot_name = r.slot_name AND logged_at > greatest(registered_at, (j ->> 'delivered_at')::timestamptz)
                    AND (action = 'recreate' OR action = 'advance' AND to_lsn >= confirmed_flush_lsn))""";

    private static final String DROPPED = """
            EXISTS (SELECT FROM %s l WHERE l.slot_name = r.slot_name AND action = '%s' AND logged_at > registered_at)
                AND ((j ->> 'owes_events')::boolean OR r.slot_name NOT IN (SELECT slot_name FROM pg_replication_slots))""";

    /**
     * Empty if the slot is not registered. Table names are quoted and qualified.
     *
     * @param log {@code outbox_slot_log}, if the role may read it
     */
    public static Optional<SlotRow> read(Connection connection, String registry, Optional<String> log, String slot)
            throws SQLException {
        String moved = log.map(name -> MOVED_ON_PURPOSE.formatted(name)).orElse("false");
        String dropped =
                log.map(name -> DROPPED.formatted(name, EMERGENCY_DROP)).orElse("false");
        return Jdbc.first(connection, READ.formatted(moved, dropped, registry, Receipt.IF_VALID), SlotRow::of, slot);
    }

    /** Whether the slot reached this position by being read, rather than by being advanced or recreated. */
    public boolean wasReadTo(long position) {
        return position <= Math.max(registered, delivered);
    }

    /**
     * Whether the slot of a former shard has delivered its events up to the cutover at {@code closedAt}.
     *
     * @param registration empty once the operator has replayed the slot's events and unregistered it
     * @param confirmed the slot's position; empty if it is lost or missing
     * @param wasRead whether that position proves a delivery, since a slot can also be advanced without one
     */
    public static boolean isDrained(
            Optional<SlotRow> registration, long closedAt, Optional<Long> confirmed, boolean wasRead) {
        boolean passed = confirmed.filter(position -> position >= closedAt).isPresent();
        return registration
                .map(row -> !row.replayPending && (row.delivered >= closedAt || (passed && wasRead)))
                .orElse(passed || confirmed.isEmpty());
    }

    private static SlotRow of(ResultSet row) throws SQLException {
        Optional<Receipt> receipt = row.getString(7) == null
                ? Optional.empty()
                : Optional.of(new Receipt(
                        row.getString(7),
                        row.getString(8),
                        row.getLong(9),
                        row.getBoolean(10),
                        row.getString(11),
                        row.getString(12)));
        return new SlotRow(
                row.getString(1),
                row.getLong(2),
                row.getObject(3, OffsetDateTime.class).toInstant(),
                row.getBoolean(4),
                row.getLong(5),
                row.getBoolean(6),
                row.getBoolean(13),
                receipt);
    }
}
