package io.outboxcdc.health.sample;

import io.outboxcdc.health.read.DatabaseTarget;
import io.outboxcdc.health.sample.SlotStatus.Imminence;
import io.outboxcdc.health.state.Forecast;
import io.outboxcdc.health.state.Growth;
import io.outboxcdc.health.state.Promotion;
import io.outboxcdc.health.state.Retention;
import io.outboxcdc.health.state.RetentionTrack;
import io.outboxcdc.health.state.ServerFacts;
import io.outboxcdc.health.state.ServerFacts.Holder;
import io.outboxcdc.health.state.TimeSeries;
import io.outboxcdc.health.state.TimeSeries.Point;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.connect.offset.Cadence;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;

/** A server's history. Not thread-safe. */
final class ServerTrack {

    private static final double MILLIS = 1000;

    /** A forecast compares the last hours with the same hours a week ago. */
    static final long KEPT_MILLIS = Duration.ofDays(8).toMillis();

    /** Kafka Connect's default. */
    private static final Cadence ASSUMED_CADENCE = new Cadence(Duration.ZERO, Duration.ofMinutes(1));

    private final DatabaseTarget target;
    private final Duration interval;
    private final TimeSeries heads = new TimeSeries(KEPT_MILLIS);
    private final TimeSeries held = new TimeSeries(KEPT_MILLIS);
    private final Map<String, RetentionTrack> unwatched = new HashMap<>();
    private final Map<String, Retention> retentions = new HashMap<>();
    private final Imminence fullDisk = new Imminence();
    private OptionalDouble growth = OptionalDouble.empty();
    private boolean fullDiskImminent;
    private Optional<String> identifier = Optional.empty();
    private Optional<Instant> expectedSeen = Optional.empty();
    private Optional<Integer> timeline = Optional.empty();
    private Optional<Promotion> promotion = Optional.empty();
    private Optional<ServerFacts> lastKnown = Optional.empty();
    private Optional<Instant> started = Optional.empty();

    ServerTrack(DatabaseTarget target, Duration interval) {
        this.target = target;
        this.interval = interval;
    }

    /** Part of the state file. {@code expectedSeen} is when the server with this identifier last responded. */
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
        boolean otherServer = !lastKnown
                .map(ServerFacts::systemIdentifier)
                .or(() -> identifier)
                .equals(found);
        lastKnown = Optional.of(facts);
        trackTimeline(facts, otherServer);
        if (!otherServer && promotion.isEmpty()) {
            promotion = restored(now, facts);
        }
        started = Optional.of(facts.started());
        // Save a configured system identifier too, so that it stays expected if it is removed from the configuration.
        if (identifier.orElse("").isEmpty() || target.systemIdentifier().equals(found) || isRegisteredSince(facts)) {
            identifier = found;
        }
        if (identifier.equals(found)) {
            expectedSeen = Optional.of(now);
        }
        // Earlier positions do not apply to another or a restored server.
        if (otherServer
                || heads.latest()
                        .map(last -> last.value() > facts.flushed().position())
                        .orElse(false)) {
            heads.clear();
            held.clear();
        }
        heads.add(now.toEpochMilli(), facts.flushed().position());
        held.add(now.toEpochMilli(), facts.heldBytes());
    }

    /**
     * Whether a slot was registered after the expected server was last seen. Registering a slot on a new server acknowledges the
     * change, as after restoring a dump.
     */
    private boolean isRegisteredSince(ServerFacts facts) {
        return expectedSeen
                .filter(last -> facts.registered().values().stream()
                        .anyMatch(registration -> registration.at().isAfter(last)))
                .isPresent();
    }

    /** Detects a promotion by a new timeline. Neither a standby nor a former primary on an older timeline indicates a promotion. */
    private void trackTimeline(ServerFacts facts, boolean otherServer) {
        if (facts.inRecovery()) {
            return;
        }
        if (otherServer) {
            timeline = Optional.of(facts.timeline());
        } else if (timeline.map(last -> facts.timeline() > last).orElse(true)) {
            promotion = timeline.flatMap(last -> facts.promotion());
            timeline = Optional.of(facts.timeline());
        }
    }

    /**
     * Detects a restore from a disk snapshot, which keeps the timeline: the server has restarted with a checkpoint before the
     * last known end of the WAL.
     */
    private Optional<Promotion> restored(Instant now, ServerFacts facts) {
        return heads.latest()
                .filter(last ->
                        !facts.inRecovery() && started.isPresent() && !started.equals(Optional.of(facts.started())))
                .filter(last -> facts.checkpoint().position() < last.value())
                // The time of the restore is unknown. Assume 1 ms after the previous sample, so that only the
                // connector offsets seen by then count as older than the restore.
                .map(last -> new Promotion(facts.checkpoint(), (now.toEpochMilli() - last.millis() - 1) / MILLIS));
    }

    /** The promotion or restore that the last sample was the first to show. */
    Optional<Promotion> promotion() {
        return promotion;
    }

    /** The evidence that this is not the expected server. */
    Optional<String> change() {
        Optional<String> wanted = target.systemIdentifier().or(() -> identifier);
        Optional<String> found = lastKnown.map(ServerFacts::systemIdentifier);
        // The identifier is empty text if the server does not allow reading it.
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

    /** Evaluates the holders other than the watched slots, and sets the growth of all retained WAL: that of the fastest holder. */
    void evaluateHolders(Instant now, ServerFacts server, Map<String, Double> growthBySlot) {
        List<Holder> others = server.holders().stream()
                .filter(holder -> !growthBySlot.containsKey(holder.name()))
                .toList();
        List<Double> rates = new ArrayList<>(growthBySlot.values());
        others.stream()
                .findFirst()
                .ifPresent(largest -> rates.add(Growth.ofUnwatched(largest, server, heads, interval)));
        retentions.clear();
        for (Holder holder : others) {
            Cadence cadence = holder.kind() == Holder.Kind.LOGICAL_SLOT ? ASSUMED_CADENCE : Cadence.CONTINUOUS;
            Retention retention = unwatched
                    .computeIfAbsent(holder.key(), key -> new RetentionTrack())
                    .after(now, holder, cadence, server, heads);
            retentions.put(holder.key(), retention);
            rates.add(retention.growth());
        }
        unwatched.keySet().retainAll(retentions.keySet());
        growth = rates.stream().mapToDouble(Double::doubleValue).max();
        OptionalDouble secondsLeft = Forecast.diskFull(server, growth);
        fullDiskImminent = fullDisk.after(
                now,
                secondsLeft,
                secondsLeft.isEmpty()
                        ? Double.POSITIVE_INFINITY
                        : (double) server.wal().diskFree().orElse(0));
    }

    Map<String, Retention> retentions() {
        return Map.copyOf(retentions);
    }

    boolean isFullDiskImminent() {
        return fullDiskImminent;
    }

    OptionalDouble growth() {
        return growth;
    }
}
