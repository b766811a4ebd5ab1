package io.outboxcdc.monitor.act;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import io.outboxcdc.sql.internal.task.Lsn;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The backoff for restarting a failed connector: 5 s, 30 s, then 2, 5 and 15 minutes. It resets after 30 healthy minutes, and
 * after a database restart, which makes earlier failures irrelevant. The state file stores the fields by name. Not thread-safe.
 */
@JsonAutoDetect(fieldVisibility = JsonAutoDetect.Visibility.ANY)
public final class RestartPlan {

    private static final List<Duration> PAUSES = List.of(
            Duration.ofSeconds(5),
            Duration.ofSeconds(30),
            Duration.ofMinutes(2),
            Duration.ofMinutes(5),
            Duration.ofMinutes(15));
    private static final Duration RESET_AFTER = Duration.ofMinutes(30);
    private static final Duration RECENTLY = Duration.ofMinutes(15);

    /** The database's address in the connector's configuration when the walsender with this process id appeared. */
    private record Source(int reader, String address) {}

    private int tries;
    private Optional<Instant> failedSince = Optional.empty();
    private Optional<Instant> healthySince = Optional.empty();
    private List<Instant> recent = List.of();

    /** The start of the last stall that caused a restart. */
    private Optional<Instant> standstill = Optional.empty();

    /** The last stored offset that was seen ahead of the server's WAL. */
    private Optional<Lsn> ahead = Optional.empty();

    /** The database's start time, as last seen. */
    private Optional<Instant> database = Optional.empty();

    private Optional<Source> source = Optional.empty();

    void healthy(Instant now) {
        Instant since = healthySince.filter(time -> !time.isAfter(now)).orElse(now);
        if (Duration.between(since, now).compareTo(RESET_AFTER) >= 0) {
            tries = 0;
        }
        healthySince = Optional.of(since);
        failedSince = Optional.empty();
    }

    void failed(Instant now) {
        // A time in the future means that the clock has moved back.
        failedSince = failedSince.filter(time -> !time.isAfter(now)).or(() -> Optional.of(now));
        healthySince = Optional.empty();
    }

    /** Whether it is time for a restart. */
    boolean isDue(Instant now) {
        Duration pause = PAUSES.get(Math.min(tries, PAUSES.size() - 1));
        return failedSince.isPresent()
                && Duration.between(failedSince.get(), now).compareTo(pause) >= 0;
    }

    /** Call this while a restart would be useless or unsafe. The pause begins once it no longer is. */
    void refused() {
        failedSince = Optional.empty();
    }

    /** Records a request for a restart. The pause grows even if Kafka Connect did not accept it. */
    void attempted(Instant now, boolean accepted) {
        tries++;
        failedSince = Optional.empty();
        healthySince = Optional.empty();
        if (accepted) {
            recent = Stream.concat(recentAt(now).stream(), Stream.of(now)).toList();
        }
    }

    /** The restarts since the last reset. */
    int tries() {
        return tries;
    }

    void restartedFor(Instant stallBegin) {
        standstill = Optional.of(stallBegin);
    }

    boolean wasRestartedFor(Instant stallBegin) {
        return standstill.equals(Optional.of(stallBegin));
    }

    void seenAhead(Lsn offset) {
        ahead = Optional.of(offset);
    }

    boolean wasSeenAhead(Lsn offset) {
        return ahead.equals(Optional.of(offset));
    }

    void seenDatabase(Instant started) {
        if (!database.orElse(started).equals(started)) {
            tries = 0;
        }
        database = Optional.of(started);
    }

    /** Records the address only for a new walsender, because a later configuration change does not apply to an existing one. */
    void seenReader(int reader, String address) {
        source = source.filter(known -> known.reader() == reader).or(() -> Optional.of(new Source(reader, address)));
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
