package io.outboxcdc.monitor.act;

import io.outboxcdc.admin.internal.state.Lsn;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * When a failed connector is started again: after 5 s, then 30 s, 2, 5 and 15 minutes. The count begins anew after half an
 * hour in health, and when the database was started: what failed before says nothing of now. Immutable.
 *
 * @param tries restarts since the connector was last healthy for long
 * @param failedSince when the present failure was first seen
 * @param healthySince since when it has been healthy
 * @param recent the times of restarts, the last 15 minutes of them
 * @param standstill since when its reader had stood still, when it was last started again for that
 * @param ahead the stored position that was last seen to lie ahead of the server's WAL
 * @param database when the database was started, as last seen
 * @param source where the connector reads from; empty in files of former versions
 */
public record RestartPlan(
        int tries,
        Optional<Instant> failedSince,
        Optional<Instant> healthySince,
        List<Instant> recent,
        Optional<Instant> standstill,
        Optional<Lsn> ahead,
        Optional<Instant> database,
        Optional<Source> source) {

    /**
     * What the connector's settings said when the slot got a reader.
     *
     * @param reader the process that serves it
     * @param address of the database, as the connector calls it
     */
    public record Source(int reader, String address) {}

    /** No restart yet. */
    public static final RestartPlan NONE = new RestartPlan(
            0,
            Optional.empty(),
            Optional.empty(),
            List.of(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());

    private static final List<Duration> PAUSES = List.of(
            Duration.ofSeconds(5),
            Duration.ofSeconds(30),
            Duration.ofMinutes(2),
            Duration.ofMinutes(5),
            Duration.ofMinutes(15));
    private static final Duration RESET_AFTER = Duration.ofMinutes(30);
    private static final Duration RECENTLY = Duration.ofMinutes(15);

    /** The plan after the connector was seen healthy. */
    RestartPlan healthy(Instant now) {
        Instant since = healthySince.filter(time -> !time.isAfter(now)).orElse(now);
        boolean forGood = Duration.between(since, now).compareTo(RESET_AFTER) >= 0;
        return new RestartPlan(
                forGood ? 0 : tries,
                Optional.empty(),
                Optional.of(since),
                recentAt(now),
                standstill,
                ahead,
                database,
                source);
    }

    /** The plan after the connector was seen failed. */
    RestartPlan failed(Instant now) {
        // One that lies ahead is of a clock that was set back since.
        Instant since = failedSince.filter(time -> !time.isAfter(now)).orElse(now);
        return new RestartPlan(
                tries, Optional.of(since), Optional.empty(), recentAt(now), standstill, ahead, database, source);
    }

    /** Whether it is time for a restart. */
    boolean isDue(Instant now) {
        Duration pause = PAUSES.get(Math.min(tries, PAUSES.size() - 1));
        return failedSince.isPresent()
                && Duration.between(failedSince.get(), now).compareTo(pause) >= 0;
    }

    /** The plan after a restart was asked for. */
    RestartPlan restarted(Instant now) {
        List<Instant> all = new ArrayList<>(recentAt(now));
        all.add(now);
        return new RestartPlan(tries + 1, Optional.empty(), Optional.empty(), all, standstill, ahead, database, source);
    }

    /** The plan after a reader was started again for a standstill that had begun then. */
    RestartPlan restartedFor(Instant begin) {
        return new RestartPlan(tries, failedSince, healthySince, recent, Optional.of(begin), ahead, database, source);
    }

    /** The plan after the connector's stored position was seen to lie ahead of the server's WAL. */
    RestartPlan seenAhead(Lsn position) {
        return new RestartPlan(
                tries, failedSince, healthySince, recent, standstill, Optional.of(position), database, source);
    }

    /** The plan after the database answered, which was started then. */
    RestartPlan seenDatabase(Instant started) {
        boolean startedSince = database.isPresent() && !database.get().equals(started);
        return new RestartPlan(
                startedSince ? 0 : tries,
                failedSince,
                healthySince,
                recent,
                standstill,
                ahead,
                Optional.of(started),
                source);
    }

    /** The plan after the slot was seen with a reader; settings that were changed since it came are not its own. */
    RestartPlan seenReader(int reader, String address) {
        return source.filter(known -> known.reader() == reader).isPresent()
                ? this
                : new RestartPlan(
                        tries,
                        failedSince,
                        healthySince,
                        recent,
                        standstill,
                        ahead,
                        database,
                        Optional.of(new Source(reader, address)));
    }

    /** Whether the connector was led to another database after it had read the slot. */
    boolean readsElsewhere(String address) {
        return source.filter(known -> !known.address().equals(address)).isPresent();
    }

    /** The restarts of the last 15 minutes. */
    List<Instant> recentAt(Instant now) {
        return recent.stream()
                .filter(time -> Duration.between(time, now).abs().compareTo(RECENTLY) < 0)
                .toList();
    }
}
