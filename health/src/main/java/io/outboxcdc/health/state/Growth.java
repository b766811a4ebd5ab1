package io.outboxcdc.health.state;

import io.outboxcdc.sql.internal.task.Lsn;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * Predicts how fast one slot's retained WAL will grow. A slot that keeps up retains the WAL of a constant time, so its bytes rise
 * with the write rate and then level off: that is no growth. A slot whose position ages grows at the server's write rate, minus
 * what its client still reads. A known cause lets the forecast begin earlier than {@link Retention} alone would. Not thread-safe.
 */
public final class Growth {

    /** How late a client must be. A restart or a rebalance takes less. */
    private static final double LATE_SECONDS = 45;

    /** The same in sample intervals for a slot without a working client, if that is shorter. */
    private static final int LATE_SAMPLES = 9;

    /** The server logs a restart point every 15 to 20 s, and a healthy slot can miss two. */
    private static final double RESTART_POINT_SECONDS = 60;

    private static final Duration SAME_STALL = Duration.ofMinutes(15);

    private final Thresholds thresholds;
    private final Duration interval;
    private final BacklogTrend unsent = new BacklogTrend();
    private final BacklogTrend unconfirmed = new BacklogTrend();
    private Optional<Instant> stoppedSince = Optional.empty();
    private Optional<Lsn> restart = Optional.empty();
    private Instant released = Instant.EPOCH;
    private Instant firstStalled = Instant.EPOCH;
    private Instant lastStalled = Instant.EPOCH;

    /** The ages of the confirmed and the sent position, without the time in which the slot was idle. */
    public record Ages(TimeLag confirmed, TimeLag sent) {
        public static final Ages NONE = new Ages(new TimeLag(0, false), new TimeLag(0, false));
    }

    public Growth(Thresholds thresholds, Duration interval) {
        this.thresholds = thresholds;
        this.interval = interval;
    }

    /** Adds a sample of a usable slot that has been in {@code state} since {@code since}, and returns bytes per second. */
    public double after(Observation sample, SlotState state, Instant since, Ages ages, TimeSeries heads) {
        SlotFacts slot = sample.slot().orElseThrow();
        ServerFacts server = sample.server().value().orElseThrow();
        Instant now = sample.now();
        Retention.Limits limits = Retention.Limits.of(server, true);
        boolean material = limits.isMaterial(slot.retainedBytes(server.head()));
        double headroom = limits.headroom(slot.retainedBytes(server.head()));
        boolean pinned = isPinned(sample, slot);
        boolean selfResolving = sample.waitsForDecoding()
                || (sample.recovery().isPresent() && state == SlotState.CATCHING_UP)
                || PlainStates.whyPassive(sample).isPresent();
        boolean stopped = !selfResolving
                && (!slot.active() || state == SlotState.STALLED_DOWNSTREAM || state == SlotState.HUNG_CLIENT);
        stoppedSince = stopped
                ? stoppedSince.or(() -> Optional.of(state == SlotState.INACTIVE ? since : now))
                : Optional.empty();
        boolean behind = slot.active() && sample.lag().seconds() > seconds(thresholds.catchingUpLag());
        track(now.toEpochMilli(), slot, server, behind);

        boolean late = behind
                && (material || !selfResolving)
                && isLate(sample, ages, material ? seconds(thresholds.catchingUpLag()) : LATE_SECONDS);
        boolean stoppedLong = stoppedSince
                .filter(time -> seconds(Duration.between(time, now).abs()) >= patience(interval))
                .isPresent();
        if (stoppedLong || (stopped && late) || (material && !late && !selfResolving && sample.isQuiet())) {
            return WalRate.expected(heads, secondsStalled(sample.memory().progressed(), now), headroom);
        }
        if (material && (state == SlotState.HELD_BY_TRANSACTION || (pinned && late && !selfResolving))) {
            return WalRate.expected(heads, seconds(Duration.between(released, now)), headroom);
        }
        if (late && !selfResolving) {
            // The sent position shows a slow client's speed without the steps of its offset flushes.
            return ages.sent().seconds() > seconds(thresholds.catchingUpLag())
                    ? unsent.growth(0, headroom, heads)
                    : unconfirmed.growth(seconds(sample.cadence().confirmationDelay()), headroom, heads);
        }
        if (material && (pinned || sample.isQuiet() || sample.recovery().isPresent())) {
            return WalRate.current(heads);
        }
        return late ? Math.min(unsent.growth(0, headroom, heads), WalRate.current(heads)) : 0;
    }

    /** The growth for a failing archiver, or an inactive slot that is not watched. */
    public static double ofUnwatched(
            ServerFacts.Holder holder, ServerFacts server, TimeSeries heads, Duration interval) {
        long now = heads.latest().map(TimeSeries.Point::millis).orElse(0L);
        double age = TimeLag.of(heads, new Lsn(server.head().position() - holder.retainedBytes()), now)
                .seconds();
        double headroom = Retention.Limits.of(server, holder.isSlot()).headroom(holder.retainedBytes());
        return !holder.active() && age >= patience(interval) ? WalRate.expected(heads, age, headroom) : 0;
    }

    /** The stalls of a client that works only now and then count as one, whose average covers whole cycles of the load. */
    private double secondsStalled(Instant progressed, Instant now) {
        if (Duration.between(lastStalled, now).abs().compareTo(SAME_STALL) > 0 || progressed.isBefore(firstStalled)) {
            firstStalled = progressed;
        }
        lastStalled = now;
        return seconds(Duration.between(firstStalled, now));
    }

    /** Keeps the backlog since the slot fell behind, because its earlier speed would make the forecast late. */
    private void track(long millis, SlotFacts slot, ServerFacts server, boolean behind) {
        if (behind) {
            slot.walsender()
                    .flatMap(SlotFacts.Walsender::sent)
                    .ifPresent(lsn ->
                            unsent.add(millis, lsn.position(), server.flushed().position() - lsn.position()));
            long backlog = slot.unconfirmedBytes(server.flushed());
            unconfirmed.add(millis, server.flushed().position() - backlog, backlog);
        } else {
            unsent.clear();
            unconfirmed.clear();
        }
    }

    /** Whether {@code restart_lsn} has missed its turn to advance. */
    private boolean isPinned(Observation sample, SlotFacts slot) {
        if (!restart.equals(slot.slot().restart()) || released.isAfter(sample.now())) {
            restart = slot.slot().restart();
            released = sample.now();
        }
        return seconds(Duration.between(released, sample.now()))
                > 2 * seconds(sample.cadence().confirmationDelay()) + RESTART_POINT_SECONDS;
    }

    private boolean isLate(Observation sample, Ages ages, double bySeconds) {
        double delay = seconds(sample.cadence().confirmationDelay());
        double connected = sample.memory()
                .reader()
                .map(reader -> seconds(Duration.between(reader.since(), sample.now())))
                .orElse(0.0);
        // A client that has just reconnected has had no time to catch up, or to flush its offsets.
        double grace = seconds(thresholds.catchingUpLag());
        return (connected > grace && ages.sent().seconds() >= bySeconds)
                || (connected > grace
                        && sample.heartbeatOverdue().map(Growth::seconds).orElse(0.0) >= bySeconds)
                || (connected > grace + delay && ages.confirmed().seconds() >= delay + bySeconds);
    }

    private static double patience(Duration interval) {
        return Math.min(LATE_SECONDS, LATE_SAMPLES * seconds(interval));
    }

    private static double seconds(Duration duration) {
        return duration.toMillis() / 1000.0;
    }

    /**
     * Follows the backlog of a client that advances, but has fallen behind. Under a periodic job, a backlog that grows also shrinks
     * between the runs, so it counts as being worked off only once it has gone unusually long without a new peak. Not thread-safe.
     */
    static final class BacklogTrend {

        private static final long SPEED_MILLIS = Duration.ofHours(1).toMillis();

        private final TimeSeries bytes = new TimeSeries(Duration.ofDays(1).toMillis());
        private final Deque<TimeSeries.Point> positions = new ArrayDeque<>();
        private long peak;
        private long peakMillis;
        private long lowSincePeak;
        private long longestWithoutPeak;

        /** {@code position} is how far the client has come. */
        void add(long millis, long position, long backlog) {
            boolean first =
                    bytes.latest().filter(last -> last.millis() <= millis).isEmpty();
            if (first || backlog >= peak) {
                longestWithoutPeak = first ? 0 : Math.max(longestWithoutPeak, millis - peakMillis);
                peak = backlog;
                peakMillis = millis;
                lowSincePeak = backlog;
            }
            lowSincePeak = Math.min(lowSincePeak, backlog);
            bytes.add(millis, backlog);
            positions.removeIf(old -> old.millis() >= millis || old.millis() < millis - SPEED_MILLIS);
            positions.add(new TimeSeries.Point(millis, position));
        }

        void clear() {
            bytes.clear();
            positions.clear();
        }

        /** Bytes per second. {@code stepSeconds} is the usual time between two advances of the client. */
        double growth(double stepSeconds, double headroom, TimeSeries heads) {
            if (bytes.latest().isEmpty()) {
                return 0;
            }
            TimeSeries.Point last = bytes.latest().get();
            OptionalDouble known = WalRate.ofKnownLoad(heads, speed(), (double) last.value(), headroom);
            return known.orElseGet(() -> trend(last, stepSeconds, headroom));
        }

        private double speed() {
            long millis = positions.getLast().millis() - positions.getFirst().millis();
            return millis == 0
                    ? 0
                    : 1000.0
                            * (positions.getLast().value()
                                    - positions.getFirst().value())
                            / millis;
        }

        private double trend(TimeSeries.Point last, double stepSeconds, double headroom) {
            long dip = peak - last.value();
            boolean workedOff =
                    last.millis() - peakMillis > WalRate.NEW * Math.max((double) longestWithoutPeak, stepSeconds * 1000)
                            && last.value() - lowSincePeak < dip;
            if (workedOff) {
                return 0;
            }
            // It is a peak that reaches the limit, so the part of the headroom that the dip has freed does not count.
            return WalRate.expected(bytes, Double.POSITIVE_INFINITY) / (headroom > dip ? 1 - dip / headroom : 1);
        }
    }
}
