package io.outboxcdc.router.internal.connector.continuity;

import io.outboxcdc.sql.internal.task.SlotRow;

import java.util.Map;
import java.util.Optional;

/**
 * What one connection saw of the server.
 *
 * @param forks for each ancestor of the current timeline, the LSN at which it ended; empty if the server does not say
 * @param end the end of the flushed WAL
 * @param startedAt identifies the running server process; empty if the server does not say
 * @param decoded whether the server's statistics count a transaction for the slot
 * @param recordable whether the task can record its position: not with the scripts of 0.2.0, or without the privilege
 */
record ServerSnapshot(
        String systemId,
        long timeline,
        Map<Long, Long> forks,
        long end,
        boolean standby,
        String startedAt,
        long nowMicros,
        Optional<Slot> slot,
        Optional<SlotRow> registration,
        boolean decoded,
        boolean recordable) {

    /** {@code confirmed} is 0 while the slot is being created. */
    record Slot(long confirmed, boolean lost, boolean active, long restart) {}
}
