package io.outboxcdc.admin.internal.sample;

import io.outboxcdc.admin.internal.read.DatabaseTarget;
import io.outboxcdc.admin.internal.state.Growth;
import io.outboxcdc.admin.internal.state.Promotion;
import io.outboxcdc.admin.internal.state.Reading;
import io.outboxcdc.admin.internal.state.ServerFacts;
import io.outboxcdc.admin.internal.state.TimeSeries;
import io.outboxcdc.admin.internal.state.TimeSeries.Point;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;

/** What is remembered of a server from sample to sample. Not thread-safe. */
final class ServerTrack {

    private static final double MILLIS = 1000;

    static final long KEPT_MILLIS = Duration.ofDays(7).toMillis();

    private final DatabaseTarget target;
    private final long intervalMillis;
    private final TimeSeries heads = new TimeSeries(KEPT_MILLIS);
    private final TimeSeries held = new TimeSeries(KEPT_MILLIS);
    private Optional<String> identifier = Optional.empty();
    private Optional<Instant> expectedSeen = Optional.empty();
    private Optional<Integer> timeline = Optional.empty();
    private Optional<Promotion> promotion = Optional.empty();
    private Optional<ServerFacts> lastKnown = Optional.empty();
    private Optional<Instant> started = Optional.empty();

    ServerTrack(DatabaseTarget target, Duration interval) {
        this.target = target;
        this.intervalMillis = interval.toMillis();
    }

    /**
     * What goes into the state file.
     *
     * @param expectedSeen when the server of {@code identifier} last answered; empty in files of former versions
     * @param timeline the latest that was seen; empty in files of former versions
     * @param started when the server had come up that was seen last; empty in files of former versions
     */
    record Saved(
            Optional<String> identifier,
            Optional<Instant> expectedSeen,
            Optional<Integer> timeline,
            Optional<Instant> started,
            List<Point> heads,
            List<Point> held) {}

    Saved save() {
        return new Saved(identifier, expectedSeen, timeline, started, heads.points(), held.points());
    }

    void restore(Saved saved) {
        identifier = saved.identifier();
        expectedSeen = saved.expectedSeen();
        timeline = saved.timeline();
        started = saved.started();
        saved.heads().forEach(point -> heads.add(point.millis(), point.value()));
        saved.held().forEach(point -> held.add(point.millis(), point.value()));
    }

    void take(Instant now, Reading<ServerFacts> reading) {
        promotion = Optional.empty();
        if (reading.value().isEmpty()) {
            return;
        }
        ServerFacts facts = reading.value().get();
        Optional<String> found = Optional.of(facts.systemIdentifier());
        boolean another = !lastKnown
                .map(ServerFacts::systemIdentifier)
                .or(() -> identifier)
                .equals(found);
        lastKnown = Optional.of(facts);
        follow(facts, another);
        if (!another && promotion.isEmpty()) {
            promotion = restored(now, facts);
        }
        started = Optional.of(facts.started());
        // One that the configuration names was meant, and is the one to expect also when it names none any more.
        if (identifier.orElse("").isEmpty() || target.systemIdentifier().equals(found) || isRegisteredSince(facts)) {
            identifier = found;
        }
        if (identifier.equals(found)) {
            expectedSeen = Optional.of(now);
        }
        // Another server, or one that was restored, has a line of its own; positions of the old one say nothing about
        // it.
        if (another
                || heads.latest()
                        .map(last -> last.value() > facts.flushed().position())
                        .orElse(false)) {
            heads.clear();
            held.clear();
        }
        heads.add(now.toEpochMilli(), facts.flushed().position());
        held.add(now.toEpochMilli(), facts.heldBytes());
    }

    /** Whoever registers a slot here after the expected server was gone goes on with this one, as after a restore of a dump. */
    private boolean isRegisteredSince(ServerFacts facts) {
        return expectedSeen
                .filter(last -> facts.registered().values().stream()
                        .anyMatch(registration -> registration.at().isAfter(last)))
                .isPresent();
    }

    /** A standby is of the timeline of its primary, and the former primary of an older one: neither was promoted. */
    private void follow(ServerFacts facts, boolean another) {
        if (facts.inRecovery()) {
            return;
        }
        if (another) {
            timeline = Optional.of(facts.timeline());
        } else if (timeline.map(last -> facts.timeline() > last).orElse(true)) {
            promotion = timeline.flatMap(last -> facts.promotion());
            timeline = Optional.of(facts.timeline());
        }
    }

    /**
     * A copy of the server's disk that was put in its place has the same timeline, and may have written past the old end of the WAL before
     * anybody looks. It has come up where its own WAL ended, which no start of the server itself does before that end.
     */
    private Optional<Promotion> restored(Instant now, ServerFacts facts) {
        return heads.latest()
                .filter(last ->
                        !facts.inRecovery() && started.isPresent() && !started.equals(Optional.of(facts.started())))
                .filter(last -> facts.checkpoint().position() < last.value())
                // What was stored until the last sample counts, and nothing that came later.
                .map(last -> new Promotion(facts.checkpoint(), (now.toEpochMilli() - last.millis() - 1) / MILLIS));
    }

    /** The promotion or restore that the last sample was the first to show. */
    Optional<Promotion> promotion() {
        return promotion;
    }

    /** What says that this is another server than the one that was expected. */
    Optional<String> change() {
        Optional<String> wanted = target.systemIdentifier().or(() -> identifier);
        Optional<String> found = lastKnown.map(ServerFacts::systemIdentifier);
        // The identifier is empty text where the server refuses to tell it.
        if (wanted.orElse("").isEmpty() || found.orElse("").isEmpty() || wanted.equals(found)) {
            return Optional.empty();
        }
        return Optional.of("this is a different server: its system identifier is " + found.get() + ", and "
                + wanted.get() + " was expected");
    }

    TimeSeries heads() {
        return heads;
    }

    Optional<ServerFacts> lastKnown() {
        return lastKnown;
    }

    OptionalDouble growth() {
        return Growth.bytesPerSecond(held, intervalMillis);
    }
}
