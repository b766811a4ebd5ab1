package io.outboxcdc.health.internal.state;

import io.outboxcdc.admin.internal.health.DestructiveStep;
import io.outboxcdc.admin.internal.health.Evidence;
import io.outboxcdc.health.internal.state.ServerFacts.Holder;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Urgency by the time left in a forecast. A server with a full WAL disk cannot restart, so every step comes earlier. */
public enum EscalationPolicy {
    /** Investigate today. */
    INVESTIGATE(86_400),
    /** Fix the connector, or limit the slot's WAL. */
    ACT(14_400),
    /** The monitor takes every safe action; the operator must choose between slot and database. */
    EMERGENCY(2_700);

    private final double seconds;

    EscalationPolicy(double seconds) {
        this.seconds = seconds;
    }

    /** The level applies when less time than this is left. */
    public double seconds() {
        return seconds;
    }

    public boolean isReached(Forecast forecast) {
        return forecast.first().map(event -> event.seconds() < seconds).orElse(false);
    }

    /** The WAL limit that would protect the database; empty unless one is urgently needed. */
    public static Optional<String> limitAdvice(ServerFacts server, double secondsToFullDisk) {
        if (secondsToFullDisk >= ACT.seconds || !server.isHeldBySlots()) {
            return Optional.empty();
        }
        long usable = WalAllowance.largest(WalAllowance.room(server).orElse(0));
        OptionalLong advised = WalAllowance.advised(server);
        // If max_wal_size leaves no room for slots, the two share the space. It must be at least two segments.
        long half = usable / 2;
        if (advised.isEmpty() && half < 2 * server.settings().walSegmentBytes()) {
            return Optional.empty();
        }
        long limit = Math.min(
                advised.orElse(half), server.settings().maxSlotWalKeepBytes().orElse(Long.MAX_VALUE));
        List<String> lost = server.holders().stream()
                .filter(holder -> holder.isSlot() && holder.retainedBytes() > limit)
                .map(Holder::name)
                .toList();
        List<String> lines = new ArrayList<>();
        lines.add("Otherwise, protect the database with a limit. " + WalAllowance.WITHOUT_SUPERUSER);
        lost.forEach(slot -> lines.add("Slot " + slot + " is lost at the next checkpoint, and "
                + (server.publications().containsKey(slot)
                        ? "its events must then be replayed from the outbox."
                        : "its client must then be resynchronized.")));
        if (lost.isEmpty()) {
            lines.add("A slot is lost only when it holds more.");
        }
        if (advised.isEmpty()) {
            lines.add(WalAllowance.set("max_wal_size", half));
        }
        // Only a checkpoint applies the limit, and the checkpointer reloads its settings asynchronously.
        lines.addAll(List.of(
                WalAllowance.statements(limit),
                "SELECT pg_sleep(1);",
                new DestructiveStep(Evidence.diskFills()).checkpoint(server.majorVersion())));
        return Optional.of(String.join("\n", lines));
    }
}
