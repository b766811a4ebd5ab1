package io.outboxcdc.monitor.act;

import io.outboxcdc.admin.internal.state.Lsn;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The backoff for restarting a failed connector: 5 s, 30 s, then 2, 5 and 15 minutes. It resets after 30 healthy minutes, and
 * after a database restart, which makes earlier failures irrelevant. Immutable.
 *
 * @param tries the restarts since the last reset
 * @param failedSince when the current failure was first seen
 * @param healthySince when the connector became healthy
 * @param recent the times of the restarts in the last 15 minutes
 * @param standstill the start of the last stall that caused a restart
 * @param ahead the last stored offset that was seen ahead of the server's WAL
 * @param database the database's start time, as last seen
 * @param source the database that the connector reads; empty in files of earlier versions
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
     * The connector's database at the time when the slot became active.
     *
     * @param reader the walsender's process id
     * @param address the database's address in the connector's configuration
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
        // A time in the future means that the clock has moved back.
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

    /** The plan while a restart would be useless or unsafe. The pause begins once it no longer is. */
    RestartPlan refused() {
        return new RestartPlan(tries, Optional.empty(), healthySince, recent, standstill, ahead, database, source);
    }

    /** The plan after Kafka Connect accepted a restart. */
    RestartPlan restarted(Instant now) {
        List<Instant> all = new ArrayList<>(recentAt(now));
        all.add(now);
        return attempted(all);
    }

    /** The plan after a restart was requested. The pause grows even if the request failed. */
    RestartPlan attempted(List<Instant> accepted) {
        return new RestartPlan(
                tries + 1, Optional.empty(), Optional.empty(), accepted, standstill, ahead, database, source);
    }

    /** The plan after a restart for a stall that began at this time. */
    RestartPlan restartedFor(Instant begin) {
        return new RestartPlan(tries, failedSince, healthySince, recent, Optional.of(begin), ahead, database, source);
    }

    /** The plan after the connector's stored position was seen to lie ahead of the server's WAL. */
    RestartPlan seenAhead(Lsn position) {
        return new RestartPlan(
                tries, failedSince, healthySince, recent, standstill, Optional.of(position), database, source);
    }

    /** The plan after the database reported this start time. */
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

    /** Records the address only for a new walsender, because a later configuration change does not apply to an existing one. */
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

    /** Whether the connector was pointed at another database after it had read the slot. */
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
