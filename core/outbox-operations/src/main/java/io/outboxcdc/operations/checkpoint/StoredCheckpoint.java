package io.outboxcdc.operations.checkpoint;

import java.time.Instant;

/**
 * A row of {@code outbox_audit_mark}.
 *
 * @param storedBy the transaction that stored it, which began after all compared rows had been delivered
 * @param complete false if backdated rows since the last complete checkpoint were skipped
 * @param unproven the total of rows without a record, and of repairs
 * @param unlisted the total of rows without a record that have no finding either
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
        String ends) {}
