package io.outboxcdc.health.state;

import io.outboxcdc.pipeline.Words;

import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;

/**
 * The time left at the expected growth; each is empty if it is beyond the horizon.
 *
 * @param idle whether the idle timeout invalidates the slot before its WAL does
 * @param lossImminent whether the slot's loss is too near to find and fix a cause first
 */
public record Forecast(
        OptionalDouble slotLostSeconds, OptionalDouble diskFullSeconds, boolean idle, boolean lossImminent) {

    /** The factor by which the headroom must grow to count. Free space fluctuates, and a slow client releases WAL in steps. */
    public static final double HEADROOM_GROWN = 1.25;

    static final String IDLE_TIMEOUT = "idle_replication_slot_timeout";

    private static final double HORIZON_SECONDS = 30 * 86_400;

    public static final Forecast NONE = new Forecast(OptionalDouble.empty(), OptionalDouble.empty());

    public Forecast(OptionalDouble slotLostSeconds, OptionalDouble diskFullSeconds) {
        this(slotLostSeconds, diskFullSeconds, false, EscalationPolicy.isImminent(slotLostSeconds));
    }

    public record Event(String what, double seconds) {

        public static Event fullDisk(double seconds) {
            return new Event("the WAL disk will be full", seconds);
        }

        public String describe() {
            return "If nothing changes, " + what + " in " + Words.duration(seconds) + ".";
        }
    }

    /** Growth is in bytes per second: of the WAL that this slot retains, and of all retained WAL. */
    public static Forecast of(
            SlotFacts slot, ServerFacts server, OptionalDouble slotGrowth, OptionalDouble serverGrowth) {
        if (slot.isLost()) {
            return new Forecast(OptionalDouble.empty(), diskFull(server, serverGrowth));
        }
        return new Forecast(slotLost(slot, slotGrowth), diskFull(server, serverGrowth));
    }

    /**
     * The time until the WAL volume is full. Recyclable segments count as free. Empty if {@code max_slot_wal_keep_size}
     * invalidates the slots first.
     */
    public static OptionalDouble diskFull(ServerFacts server, OptionalDouble growth) {
        OptionalLong free = server.wal().diskFree();
        if (free.isEmpty()
                || growth.isEmpty()
                || growth.getAsDouble() <= 0
                || WalAllowance.keepsDiskFromFilling(server)) {
            return OptionalDouble.empty();
        }
        double headroom = free.getAsLong() + Math.max(0, server.wal().bytes() - server.heldBytes());
        return within(headroom / growth.getAsDouble());
    }

    /** Discards forecasts beyond the horizon, over which no write rate can be trusted. */
    private static OptionalDouble within(double seconds) {
        return seconds <= HORIZON_SECONDS ? OptionalDouble.of(seconds) : OptionalDouble.empty();
    }

    private static OptionalDouble slotLost(SlotFacts slot, OptionalDouble growth) {
        OptionalLong safe = slot.safeWalSize();
        if (safe.isEmpty()) {
            return OptionalDouble.empty();
        }
        if (safe.getAsLong() <= 0) {
            return OptionalDouble.of(0);
        }
        return growth.isEmpty() || growth.getAsDouble() <= 0
                ? OptionalDouble.empty()
                : within(safe.getAsLong() / growth.getAsDouble());
    }

    /** Adds PostgreSQL 18's timeout for a slot that no client reads. */
    public Forecast withIdleTimeout(SlotFacts slot, ServerFacts server) {
        long timeout = server.settings().idleSlotTimeoutSeconds();
        if (timeout == 0 || slot.isLost() || slot.inactiveSeconds().isEmpty()) {
            return this;
        }
        double left = Math.max(0, timeout - slot.inactiveSeconds().getAsDouble());
        OptionalDouble lost = OptionalDouble.of(left);
        return left < slotLostSeconds.orElse(HORIZON_SECONDS)
                ? new Forecast(lost, diskFullSeconds, true, lossImminent || EscalationPolicy.isImminent(lost))
                : this;
    }

    public Forecast withLossImminent(boolean imminent) {
        return new Forecast(slotLostSeconds, diskFullSeconds, idle, imminent);
    }

    /** Completes "the slot is lost". */
    public String causeOfLoss() {
        return idle ? " to " + IDLE_TIMEOUT : "";
    }

    public Optional<Event> first() {
        if (slotLostSeconds.isEmpty() && diskFullSeconds.isEmpty()) {
            return Optional.empty();
        }
        double lost = slotLostSeconds.orElse(Double.POSITIVE_INFINITY);
        double full = diskFullSeconds.orElse(Double.POSITIVE_INFINITY);
        return Optional.of(
                lost <= full
                        ? new Event("the slot is lost" + causeOfLoss(), lost)
                        : new Event("the disk of the WAL is full", full));
    }
}
