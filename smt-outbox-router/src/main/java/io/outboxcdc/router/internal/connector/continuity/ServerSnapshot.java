package io.outboxcdc.router.internal.connector.continuity;

import io.outboxcdc.sql.internal.task.ServerHistory;
import io.outboxcdc.sql.internal.task.SlotRow;

import java.util.Optional;

/**
 * What one connection saw of the server.
 *
 * @param startedAt identifies the running server process; empty if the server does not say
 * @param decoded whether the server's statistics count a transaction for the slot
 * @param recordable whether the task can record its position: not with the scripts of 0.2.0, or without the privilege
 */
record ServerSnapshot(
        ServerHistory history,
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
