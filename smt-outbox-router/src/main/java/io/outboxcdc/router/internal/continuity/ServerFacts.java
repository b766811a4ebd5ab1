package io.outboxcdc.router.internal.continuity;

import java.util.Map;
import java.util.Optional;

/**
 * What one connection saw of the server.
 *
 * @param forks for each ancestor of the current timeline, the LSN at which it ended; empty if the server does not say
 * @param end the end of the flushed WAL
 * @param startedAt identifies the running server process; empty if the server does not say
 */
record ServerFacts(
        String systemId,
        long timeline,
        Map<Long, Long> forks,
        long end,
        boolean standby,
        String startedAt,
        long nowMicros,
        Optional<Slot> slot,
        Optional<Registration> registration) {

    /** {@code confirmed} is 0 while the slot is being created. */
    record Slot(long confirmed, boolean lost, boolean active) {}

    /**
     * The slot's row in {@code outbox_slot}.
     *
     * @param delivered what a task recorded as delivered; 0 if none has since the registration
     * @param recordable false with the scripts of an earlier release, or without the privilege
     * @param movedOnPurpose whether {@code outboxctl slot} has since put the slot where it is
     * @param neverDecoded whether the server's statistics count no transaction for the slot
     */
    record Registration(
            long at,
            long delivered,
            boolean recordable,
            boolean replayPending,
            boolean movedOnPurpose,
            boolean neverDecoded) {

        boolean accountsFor(long position) {
            return position <= Math.max(at, delivered);
        }
    }
}
