package io.outboxcdc.admin.internal.state;

import java.time.Instant;
import java.util.Optional;

/**
 * A slot's row in {@code outbox_slot}.
 *
 * @param position of the slot when it was registered
 * @param at by the server's clock
 * @param replayPending whether events were skipped, which suspends retention
 * @param recovering whether {@code outboxctl slot recover} is running
 * @param delivered what a task has recorded as delivered since the registration
 * @param movedOnPurpose whether {@code outboxctl slot} has since put the slot where it is
 */
public record SlotRegistration(
        String publication,
        Lsn position,
        Instant at,
        boolean replayPending,
        boolean recovering,
        Optional<Lsn> delivered,
        boolean movedOnPurpose) {

    /** The position up to which no event is missing. */
    public Lsn established() {
        return delivered.filter(recorded -> recorded.isAfter(position)).orElse(position);
    }
}
