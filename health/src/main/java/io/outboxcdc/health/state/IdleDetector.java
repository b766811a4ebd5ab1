package io.outboxcdc.health.state;

import io.outboxcdc.health.state.PublicationFacts.OutboxWrites;
import io.outboxcdc.pipeline.connect.offset.RecoveryProgress;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Tells a slot that has nothing to confirm from one that is stalled. Without a heartbeat query, Debezium confirms only after a
 * change that it publishes, so the age of its position says nothing about delivery. Not thread-safe.
 */
public final class IdleDetector {

    /** A session reports its inserts to the statistics up to ten seconds late. */
    private static final Duration STATISTICS_DELAY = Duration.ofSeconds(12);

    private Optional<Instant> idleUntil = Optional.empty();
    private Optional<Instant> lastEvent = Optional.empty();
    private Optional<Instant> advanced = Optional.empty();
    private Optional<Count> count = Optional.empty();
    private Optional<RecoveryProgress> recovery = Optional.empty();

    /** The counters at a sample, with the slot's last progress by then, and when counting began. */
    public record Count(OutboxWrites writes, Instant at, Instant progressed, Instant since) {}

    /** Part of the state file. */
    public record Saved(
            Optional<Instant> idleUntil,
            Optional<Instant> lastEvent,
            Optional<Instant> advanced,
            Optional<Count> count) {}

    public Saved save() {
        return new Saved(idleUntil, lastEvent, advanced, count);
    }

    public void restore(Saved saved) {
        idleUntil = saved.idleUntil();
        lastEvent = saved.lastEvent();
        advanced = saved.advanced();
        count = saved.count();
    }

    /**
     * Adds a sample, and returns the last time at which the slot had no reason to advance.
     *
     * @param received whether the server has sent the client all but the latest WAL
     */
    public Optional<Instant> after(Observation sample, boolean received) {
        boolean noEvents = !sample.expected().servesOutbox() || hasNoWaitingEvents(sample);
        boolean recovering = sample.recovery().isPresent() && !sample.recovery().equals(recovery);
        if (sample.isOffsetKnown()) {
            recovery = sample.recovery();
        }
        if (recovering
                || PlainStates.whyPassive(sample).isPresent()
                || (received && noEvents && recovery.isEmpty() && confirmsOnlyChanges(sample))) {
            idleUntil = Optional.of(sample.now());
        }
        // A future time means that the clock was set back.
        idleUntil = idleUntil.filter(time -> !time.isAfter(sample.now()));
        return idleUntil;
    }

    private static boolean confirmsOnlyChanges(Observation sample) {
        if (sample.isKafkaDown()
                || sample.isReconnecting()
                || sample.otherSlot().isPresent()
                || sample.memory().writeWaits() >= 2) {
            return false;
        }
        // A registered slot whose connector is unknown is taken to have the shipped heartbeats.
        return sample.connectorFacts()
                .map(facts -> facts.reported().taskRuns() && facts.lacksHeartbeats())
                .orElseGet(() -> sample.registration().isEmpty()
                        || sample.publication()
                                .filter(facts -> facts.pipeline().configured())
                                .isPresent());
    }

    /** Whether the slot or the offset has advanced since the last insert into the outbox. */
    private boolean hasNoWaitingEvents(Observation sample) {
        Optional<OutboxWrites> writes = sample.publication().flatMap(PublicationFacts::writes);
        if (writes.isEmpty()) {
            return false;
        }
        Instant now = sample.now();
        Instant progressed = sample.memory().progressed();
        Count before = count.orElse(new Count(writes.get(), now, progressed, now));
        count = Optional.of(new Count(writes.get(), now, progressed, before.since()));
        if (!progressed.equals(before.progressed())) {
            advanced = Optional.of(progressed);
        }
        if (writes.get().showsEventsSince(before.writes())) {
            lastEvent = Optional.of(before.at().minus(STATISTICS_DELAY));
            return false;
        }
        return lastEvent
                .map(event -> advanced.filter(event::isBefore).isPresent())
                .orElseGet(() -> Duration.between(before.since(), now).abs().compareTo(STATISTICS_DELAY) >= 0);
    }
}
