package io.outboxcdc.delivery.checkpoint;

import java.time.Instant;
import java.util.Optional;
import java.util.UUID;

/**
 * A row of {@code outbox_audit_mark}.
 *
 * @param storedBy the transaction that stored it, which began after all compared rows had been delivered
 * @param complete false if backdated rows since the last complete checkpoint were skipped
 * @param unproven the total of rows without a record, and of repairs
 * @param unlisted the total of rows without a record that have no finding either
 * @param hasVerified whether the audit had found any event by then
 * @param sameTables whether no table was renamed or attached since, which brings in rows of old transactions that the audit has not seen
 * @param routing the digest of the routing that the audit last saw, if that already applied to this checkpoint
 */
record StoredCheckpoint(
        long xid,
        Instant takenAt,
        boolean complete,
        long storedBy,
        Instant storedAt,
        long unproven,
        long unlisted,
        String starts,
        String ends,
        boolean hasVerified,
        boolean sameTables,
        Optional<UUID> routing) {}
