package io.outboxcdc.health.state;

import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.connect.offset.Cadence;

import java.util.OptionalLong;
import java.util.stream.LongStream;

/**
 * The harm that one holder of WAL does. The rule takes no slot state, cause or client type, so that none of them can hide an incident.
 *
 * @param ageSeconds a lower bound of the time since its oldest WAL segment was completed
 * @param growth the bytes per second that a forecast must at least assume
 */
public record Retention(Level level, long bytes, double ageSeconds, double growth, Progress progress) {

    public static final Retention NONE = new Retention(Level.FINE, 0, 0, 0);

    /** Without a known limit, this multiple of {@code max_wal_size} pages. */
    public static final int CRITICAL_MULTIPLE = 4;

    static final double USUAL_AGE_SECONDS = 180;

    /** Many causes end by themselves, so they count once they have used this share of the space, which leaves twice that time. */
    private static final double MATERIAL = 1.0 / 3;

    public enum Level {
        FINE(0),
        /** The WAL is old, but the server would keep as much anyway, or it only awaits the next write. */
        OVERDUE(1),
        COSTLY(2),
        /** With a known limit, the forecast pages instead. */
        CRITICAL(3);

        private final int metric;

        Level(int metric) {
            this.metric = metric;
        }

        public int metric() {
            return metric;
        }
    }

    /** How the confirmed position moves. This chooses the advice, and never the level. */
    public record Progress(double stalledSeconds, boolean fallsBehind) {}

    /** How the retained bytes change. */
    record Trend(boolean shrinks, double bytesPerSecond) {}

    /** {@code space} is the nearest known limit for the holder. */
    record Limits(long maxWalBytes, OptionalLong space) {

        /** {@code max_slot_wal_keep_size} limits only slots. */
        static Limits of(ServerFacts server, boolean slot) {
            OptionalLong keep = slot ? server.settings().maxSlotWalKeepBytes() : OptionalLong.empty();
            return new Limits(
                    server.settings().maxWalBytes(),
                    LongStream.concat(keep.stream(), WalAllowance.room(server).stream())
                            .min());
        }

        /** What a holder of so many bytes may still add; infinite without a limit. */
        double headroom(long bytes) {
            return space.isPresent() ? (double) Math.max(0, space.getAsLong() - bytes) : Double.POSITIVE_INFINITY;
        }

        boolean isMaterial(long bytes) {
            return space.isPresent() && bytes >= space.getAsLong() * MATERIAL;
        }
    }

    /** For a holder that has not been seen to advance. */
    public Retention(Level level, long bytes, double ageSeconds, double growth) {
        this(level, bytes, ageSeconds, growth, new Progress(ageSeconds, false));
    }

    Retention with(Progress seen) {
        return new Retention(level, bytes, ageSeconds, growth, seen);
    }

    static Retention of(long bytes, double ageSeconds, Trend trend, Cadence cadence, Limits limits) {
        if (ageSeconds <= usualAge(cadence) || trend.shrinks()) {
            return new Retention(Level.FINE, bytes, ageSeconds, 0);
        }
        // A client that restarts just before it would confirm misses a turn, which must not page.
        boolean mayPage = ageSeconds
                > usualAge(cadence) + 1.5 * cadence.confirmationDelay().toSeconds();
        Level level = bytes > limits.maxWalBytes() ? Level.COSTLY : Level.OVERDUE;
        if (mayPage && limits.space().isEmpty() && bytes > CRITICAL_MULTIPLE * limits.maxWalBytes()) {
            level = Level.CRITICAL;
        }
        return new Retention(
                level, bytes, ageSeconds, mayPage && limits.isMaterial(bytes) ? trend.bytesPerSecond() : 0);
    }

    /** A slot releases WAL with the second confirmation after it, at one of the restart points that are up to 20 s apart. */
    static double usualAge(Cadence cadence) {
        return Math.max(USUAL_AGE_SECONDS, 2.0 * (cadence.confirmationDelay().toSeconds() + 20));
    }

    public boolean isOverdue() {
        return level != Level.FINE;
    }

    public boolean isCostly() {
        return level.metric >= Level.COSTLY.metric;
    }

    public String describe() {
        return Words.bytes(bytes) + " of WAL, the oldest from " + Words.duration(ageSeconds) + " ago";
    }
}
