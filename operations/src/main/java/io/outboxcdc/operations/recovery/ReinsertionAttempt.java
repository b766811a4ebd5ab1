package io.outboxcdc.operations.recovery;

import io.outboxcdc.operations.slot.SlotContext;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import io.outboxcdc.sql.internal.task.Lsn;

import java.util.Optional;

/**
 * A reinsertion whose slot has not delivered it yet. If the server invalidates the slot meanwhile, the estimate was too low, and
 * the same attempt would fail again.
 *
 * @param limit the WAL that a slot could retain; -1 for any amount
 * @param start the end of the WAL before the attempt
 * @param end the end of the WAL after it
 */
record ReinsertionAttempt(long limit, Lsn start, Lsn end) {

    boolean isDeliveredBy(SlotContext found) {
        return found.slot()
                .flatMap(ReplicationSlot::confirmed)
                .filter(position -> !end.isAfter(position))
                .isPresent();
    }

    /** Why another attempt must wait, after the slot was invalidated. A small one is not the cause of that. */
    Optional<String> refusal(long currentLimit) {
        long written = end.position() - start.position();
        return currentLimit < 0 || currentLimit > limit || written < limit / 2
                ? Optional.empty()
                : Optional.of("[WAL_LIMIT] the server wrote " + Words.bytes(written)
                        + " of WAL during the last attempt, which lost its slot."
                        + " Raise max_slot_wal_keep_size to at least " + Words.bytes(2 * Math.max(written, limit))
                        + ".");
    }
}
