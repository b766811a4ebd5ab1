package io.outboxcdc.admin.internal.state;

import java.util.OptionalLong;

/**
 * How much WAL slots may hold so that the database stays up, whatever becomes of their readers: the server's own valve,
 * {@code max_slot_wal_keep_size}, and the room that the disk has.
 */
final class WalAllowance {

    private static final double PART_OF_ROOM = 0.6;
    private static final long MB = 1024 * 1024;

    private WalAllowance() {}

    /** What the disk has for WAL: what is there, and what is free. Empty when the disk is not known. */
    static OptionalLong room(ServerFacts server) {
        OptionalLong free = server.wal().diskFree();
        return free.isEmpty()
                ? free
                : OptionalLong.of(free.getAsLong() + server.wal().bytes());
    }

    /**
     * A limit that is safe now, in whole megabytes: a slot is let go at a checkpoint only, so what may be written until the
     * next one is left free too. Empty when the disk is not known or too small for any.
     */
    static OptionalLong advised(ServerFacts server) {
        OptionalLong room = room(server);
        if (room.isEmpty()) {
            return room;
        }
        long safe = largest(room.getAsLong()) - server.settings().maxWalBytes();
        return safe < MB ? OptionalLong.empty() : OptionalLong.of(safe / MB * MB);
    }

    /** The most that a limit may be, by the room for WAL. */
    static long largest(long room) {
        return (long) (PART_OF_ROOM * room);
    }

    /** Whether the server lets slots go before they fill the disk. */
    static boolean keepsDiskFromFilling(ServerFacts server) {
        OptionalLong limit = server.settings().maxSlotWalKeepBytes();
        OptionalLong room = room(server);
        return server.isHeldBySlots()
                && limit.isPresent()
                && room.isPresent()
                && limit.getAsLong() + server.settings().maxWalBytes() <= room.getAsLong();
    }

    /** The statements that set a limit. They are two commands: the first one refuses to be in a transaction with others. */
    static String statement(long bytes) {
        return "ALTER SYSTEM SET max_slot_wal_keep_size = '" + bytes / MB + "MB', and then SELECT pg_reload_conf()";
    }
}
