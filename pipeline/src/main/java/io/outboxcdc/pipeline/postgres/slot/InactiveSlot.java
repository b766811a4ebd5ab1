package io.outboxcdc.pipeline.postgres.slot;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.Words;

/** A permanent slot of a primary that no client reads. */
public record InactiveSlot(String name, long retainedBytes) {

    /** Whether it retains more than a WAL segment of the usual size, which the server would keep anyway. */
    public boolean retainsWal() {
        return retainedBytes > 16 << 20;
    }

    public Problem finding() {
        // One reading cannot tell an abandoned slot from a batch reader's. Without --confirm, the command only
        // previews.
        return Problem.warning(
                "SLOT_UNUSED",
                "slot " + name,
                "slot " + name + " has no client, and retains " + Words.bytes(retainedBytes) + " of WAL",
                "Start its client, unless that runs on a schedule or is copying tables. slot-monitor --once shows whether the slot looks abandoned."
                        + " For an outbox's slot, outboxctl slot drop " + name + " shows what dropping it would lose.");
    }
}
