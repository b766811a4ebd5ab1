package io.outboxcdc.health.state;

import io.outboxcdc.health.state.ServerFacts.Holder;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.check.finding.DestructiveStep;
import io.outboxcdc.pipeline.check.finding.Evidence;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;

/** Urgency by the time left in a forecast. A server with a full WAL disk cannot restart, so every step comes earlier. */
public enum EscalationPolicy {
    /** Investigate today. */
    INVESTIGATE(86_400),
    /** Fix the connector, or limit the slot's WAL. */
    ACT(14_400),
    /** The monitor takes every safe action; the operator must choose between slot and database. */
    EMERGENCY(2_700);

    /** Less time than this is too short to find and fix a cause. */
    private static final double IMMINENT_SECONDS = 600;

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

    public static boolean isImminent(OptionalDouble secondsLeft) {
        return secondsLeft.orElse(Double.POSITIVE_INFINITY) < IMMINENT_SECONDS;
    }

    /** A higher limit for a slot whose loss is imminent. It never exceeds what the disk is known to hold safely. */
    public static Optional<String> raiseAdvice(ServerFacts server, SlotFacts slot, Forecast forecast) {
        if (forecast.idle() && isImminent(forecast.slotLostSeconds())) {
            return Optional.of("To gain time, turn %1$s off now.\nALTER SYSTEM SET %1$s = 0;\nSELECT pg_reload_conf();"
                    .formatted(Forecast.IDLE_TIMEOUT));
        }
        OptionalLong limit = server.settings().maxSlotWalKeepBytes();
        if (limit.isEmpty()
                || !forecast.lossImminent()
                || server.wal().cleanup().checkpointBlocked()) {
            return Optional.empty();
        }
        long needed = Math.max(limit.getAsLong(), slot.retainedBytes(server.head()));
        boolean roomKnown = WalAllowance.room(server).isPresent();
        long raised =
                roomKnown ? Math.min(2 * needed, WalAllowance.advised(server).orElse(0)) : 2 * needed;
        // A small gain is within the noise of the free space, and would undo a limit that was set to protect the disk.
        return raised < needed + needed / 4
                ? Optional.empty()
                : Optional.of("To gain time, raise max_slot_wal_keep_size to " + Words.bytes(raised) + " now"
                        + (roomKnown ? "." : ", if the WAL disk has room for that.") + "\n"
                        + WalAllowance.statements(raised));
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
        lines.add(WalAllowance.statements(limit));
        if (!lost.isEmpty()) {
            // Only a checkpoint applies the limit, and the checkpointer reloads its settings asynchronously.
            lines.add("SELECT pg_sleep(1);");
            lines.add(new DestructiveStep(Evidence.diskFills()).checkpoint(server.majorVersion()));
        }
        return Optional.of(String.join("\n", lines));
    }
}
