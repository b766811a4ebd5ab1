package io.outboxcdc.health.state;

import io.outboxcdc.pipeline.check.finding.DestructiveStep;
import io.outboxcdc.pipeline.check.finding.Evidence;

import java.util.OptionalLong;

/** Safe values of {@code max_slot_wal_keep_size} for the WAL volume. */
final class WalAllowance {

    static final String WITHOUT_SUPERUSER =
            "Without a superuser, set it in your provider's parameter settings instead.";

    private static final double USABLE_FRACTION = 0.6;
    private static final long MB = 1024 * 1024;

    private WalAllowance() {}

    /** The current WAL plus the free space, if known. */
    static OptionalLong room(ServerFacts server) {
        OptionalLong free = server.wal().diskFree();
        return free.isEmpty()
                ? free
                : OptionalLong.of(free.getAsLong() + server.wal().bytes());
    }

    /**
     * The recommended limit. It leaves room for {@code max_wal_size}, because slots are invalidated only at checkpoints. Empty if
     * no limit is safe.
     */
    static OptionalLong advised(ServerFacts server) {
        OptionalLong room = room(server);
        if (room.isEmpty()) {
            return room;
        }
        long safe = largest(room.getAsLong()) - server.settings().maxWalBytes();
        return safe < MB ? OptionalLong.empty() : OptionalLong.of(safe / MB * MB);
    }

    static long largest(long room) {
        return (long) (USABLE_FRACTION * room);
    }

    static boolean keepsDiskFromFilling(ServerFacts server) {
        OptionalLong limit = server.settings().maxSlotWalKeepBytes();
        OptionalLong room = room(server);
        return server.isHeldBySlots()
                && limit.isPresent()
                && room.isPresent()
                && Math.max(limit.getAsLong(), server.heldBytes())
                                + server.settings().maxWalBytes()
                        <= room.getAsLong();
    }

    /** The SQL that sets the limit, one statement per line. */
    static String statements(long bytes) {
        return set("max_slot_wal_keep_size", bytes) + "\nSELECT pg_reload_conf();";
    }

    static String set(String setting, long bytes) {
        return "ALTER SYSTEM SET " + setting + " = '" + bytes / MB + "MB';";
    }

    /** The advice for a slot that has passed the limit. It never undoes a limit that protects the disk. */
    static String whenExceeded(ServerFacts server, SlotFacts slot) {
        boolean mayFit = room(server).isEmpty()
                || slot.retainedBytes(server.head()) < advised(server).orElse(0);
        return WalCleanup.unblock(server)
                .orElse(
                        mayFit
                                ? "Raise max_slot_wal_keep_size now if the disk has space."
                                : new DestructiveStep(Evidence.diskFills()).checkpoint(server.majorVersion()));
    }
}
