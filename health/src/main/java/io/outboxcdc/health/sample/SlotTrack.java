package io.outboxcdc.health.sample;

import io.outboxcdc.health.sample.SlotStatus.Imminence;
import io.outboxcdc.health.sample.SlotStatus.Measures;
import io.outboxcdc.health.state.AcceptedFilter;
import io.outboxcdc.health.state.Forecast;
import io.outboxcdc.health.state.Growth;
import io.outboxcdc.health.state.IdleDetector;
import io.outboxcdc.health.state.Mismatch;
import io.outboxcdc.health.state.Observation;
import io.outboxcdc.health.state.Promotion;
import io.outboxcdc.health.state.Reconnections;
import io.outboxcdc.health.state.RetentionTrack;
import io.outboxcdc.health.state.Schedule;
import io.outboxcdc.health.state.ServerFacts;
import io.outboxcdc.health.state.SlotFacts;
import io.outboxcdc.health.state.SlotMemory;
import io.outboxcdc.health.state.SlotState;
import io.outboxcdc.health.state.StateDecision;
import io.outboxcdc.health.state.StateFinding;
import io.outboxcdc.health.state.TimeSeries;
import io.outboxcdc.health.state.TimeSeries.Point;
import io.outboxcdc.pipeline.connect.offset.Cadence;
import io.outboxcdc.pipeline.connect.offset.Gap;
import io.outboxcdc.pipeline.connect.offset.WorkerSettings;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.postgres.slot.ComparisonResult;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.Lsn;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;

/** A slot's history. Not thread-safe. */
final class SlotTrack {

    private static final Duration RECENTLY = Duration.ofMinutes(10);
    /** In a longer gap between samples, a connector could start, advance the slot and stop unnoticed. */
    private static final Duration MAX_SAMPLE_GAP = Duration.ofSeconds(30);

    private static final double MILLIS = 1000;

    /** A server can have hundreds of discovered slots, so their charts are shorter. */
    private static final long DISCOVERED_KEPT_MILLIS = Duration.ofDays(1).toMillis();

    private final StateDecision decision;
    private final Cadence assumedCadence;
    private final Growth growth;
    private final IdleDetector idle = new IdleDetector();
    private final RetentionTrack retention = new RetentionTrack();
    private final Imminence loss = new Imminence();
    private final Reconnections reconnections;
    private final LagTrack lag;
    private final Optional<Schedule> schedule;
    private final TimeSeries retained;
    private final TimeSeries unconfirmed = new TimeSeries(ServerTrack.KEPT_MILLIS);
    private final TimeSeries spilled = new TimeSeries(RECENTLY.toMillis());
    private final TimeSeries offsets = new TimeSeries(RECENTLY.toMillis());
    private Optional<SlotMemory> memory = Optional.empty();
    private ExpectedSlot expected;
    private AcceptedFilter filter = new AcceptedFilter(Optional.empty());
    private SlotState state = SlotState.UNKNOWN;
    private Instant since = Instant.EPOCH;
    private Measures measures = Measures.NONE;
    private Optional<Lsn> sent = Optional.empty();
    private WorkerSettings worker = WorkerSettings.UNKNOWN;
    /**
     * The last known result of {@link Observation#taskChecksContinuity}, because Connect may not answer in the sample that shows
     * a promotion.
     */
    private boolean taskChecksContinuity;

    /** The publication whose OID the memory tracks: the first that was found. */
    private String publication;

    SlotTrack(ExpectedSlot expected, StateDecision decision, Duration interval) {
        this.expected = expected;
        this.decision = decision;
        this.assumedCadence = Cadence.of(expected.assumedPipeline(), WorkerSettings.UNKNOWN);
        this.publication = expected.publication();
        this.schedule = Optional.ofNullable(decision.thresholds().schedules().get(expected.key()))
                .map(Schedule::new);
        this.reconnections = new Reconnections(schedule);
        this.lag = new LagTrack(idle, schedule, decision.thresholds());
        this.growth = new Growth(decision.thresholds(), interval);
        this.retained = new TimeSeries(expected.isDiscovered() ? DISCOVERED_KEPT_MILLIS : ServerTrack.KEPT_MILLIS);
    }

    /** Part of the state file. Older files lack the last three components. */
    record Saved(
            Optional<SlotMemory> memory,
            SlotState state,
            Instant since,
            List<Point> retained,
            List<Point> unconfirmed,
            Optional<String> publication,
            Optional<String> rowFilter,
            Optional<IdleDetector.Saved> idle) {}

    Saved save() {
        return new Saved(
                memory,
                state,
                since,
                retained.points(),
                unconfirmed.points(),
                Optional.of(publication),
                filter.save(),
                Optional.of(idle.save()));
    }

    void restore(Saved saved) {
        memory = saved.memory();
        state = saved.state();
        since = saved.since();
        filter = new AcceptedFilter(saved.rowFilter());
        saved.idle().ifPresent(idle::restore);
        publication = saved.publication().orElse(publication);
        saved.retained().forEach(point -> retained.add(point.millis(), point.value()));
        saved.unconfirmed().forEach(point -> unconfirmed.add(point.millis(), point.value()));
    }

    ExpectedSlot expected() {
        return expected;
    }

    void expect(ExpectedSlot slot) {
        expected = slot;
    }

    Optional<SlotMemory> memory() {
        return memory;
    }

    AcceptedFilter filter() {
        return filter;
    }

    void addHistoriesTo(Map<String, List<Point>> all) {
        all.put(expected.key() + "/retained", retained.points());
        all.put(expected.key() + "/unconfirmed", unconfirmed.points());
    }

    /**
     * Applies a promotion, before its first sample is added. It uses the last offset from before the promotion, because the
     * connector may have reconnected since.
     */
    void promoted(Instant now, Promotion promotion) {
        if (taskChecksContinuity) {
            return;
        }
        Instant begin = now.minusMillis(Math.round(promotion.secondsAgo() * MILLIS));
        Optional<Lsn> stored = offsets.points().stream()
                .filter(point -> point.millis() < begin.toEpochMilli())
                .map(point -> new Lsn(point.value()))
                .max(Lsn::compareTo);
        memory = memory.map(last -> last.promoted(now, promotion, stored));
    }

    void compared(ComparisonResult result) {
        memory = memory.map(last -> last.with(result));
    }

    /** Adds a sample to the slot's memory, and returns the result. */
    SlotMemory remember(
            Instant now, Optional<ServerFacts> server, Optional<SlotFacts> slot, Optional<ConnectorOffset> offset) {
        offset.flatMap(ConnectorOffset::farthest)
                .ifPresent(position -> offsets.add(now.toEpochMilli(), position.position()));
        SlotMemory last = memory.orElseGet(() -> SlotMemory.begin(now));
        boolean sampledRecently = unconfirmed
                .latest()
                .filter(point -> now.toEpochMilli() - point.millis() <= MAX_SAMPLE_GAP.toMillis())
                .isPresent();
        SlotMemory before = sampledRecently ? last : last.unseen();
        if (before.publication().isEmpty()) {
            server.map(facts -> facts.publications().get(expected.slot()))
                    .ifPresent(found -> publication = found.name());
        }
        SlotMemory after = server.map(facts -> before.after(
                        now,
                        facts,
                        slot,
                        offset,
                        // Switching to another publication is not a recreation.
                        Optional.ofNullable(facts.publications().get(expected.slot()))
                                .filter(found -> found.name().equals(publication))))
                .orElse(before);
        memory = Optional.of(after);
        return after;
    }

    /** How often the pipeline should show progress. Uses the last known worker settings while the offset cannot be read. */
    Cadence cadence(Optional<ConnectorFacts> connector, Optional<ConnectorOffset> offset) {
        worker = offset.map(WorkerSettings::of).orElse(worker);
        return schedule.map(Schedule::cadence)
                .or(() -> connector.map(found -> Cadence.of(found.pipelineOf(expected), worker)))
                .orElse(assumedCadence);
    }

    Imminence loss() {
        return loss;
    }

    RetentionTrack retention() {
        return retention;
    }

    Reconnections reconnections() {
        return reconnections;
    }

    Observation withLag(Observation sample, TimeSeries heads) {
        return lag.addTo(sample, heads);
    }

    boolean isBeingDecoded(Instant now, Optional<SlotFacts> slot) {
        long millis = now.toEpochMilli();
        slot.flatMap(SlotFacts::decoding).ifPresent(decoding -> spilled.add(millis, decoding.spillBytes()));
        boolean working = slot.map(found -> found.isBeingDecoded(sent, spilledRecently(millis)))
                .orElse(false);
        sent = slot.flatMap(SlotFacts::walsender).flatMap(SlotFacts.Walsender::sent);
        return working;
    }

    SlotStatus take(Observation sample, ServerTrack server) {
        if (sample.storedOffset().isPresent()) {
            taskChecksContinuity = sample.taskChecksContinuity();
        }
        StateFinding usual = decision.of(sample);
        StateFinding finding = schedule.map(runs -> runs.adapt(usual, sample)).orElse(usual);
        if (finding.state() != state || since.equals(Instant.EPOCH)) {
            state = finding.state();
            since = sample.now();
        }
        memory = Optional.of(sample.memory().with(sample.mismatch()));
        sample.server().value().ifPresent(facts -> measures = measure(sample, facts, server));
        return new SlotStatus(finding, since, sample, measures);
    }

    private Measures measure(Observation sample, ServerFacts facts, ServerTrack server) {
        long millis = sample.now().toEpochMilli();
        Optional<SlotFacts> slot = sample.slot();
        long retainedBytes =
                slot.map(found -> found.retainedBytes(facts.head())).orElse(0L);
        long unconfirmedBytes =
                slot.map(found -> found.unconfirmedBytes(facts.flushed())).orElse(0L);
        retained.add(millis, retainedBytes);
        if (!expected.isDiscovered()) {
            unconfirmed.add(millis, unconfirmedBytes);
        }
        OptionalDouble rate = slot.filter(found -> !found.isLost()).isPresent()
                ? OptionalDouble.of(Math.max(
                        sample.retention().growth(),
                        schedule.map(runs -> runs.growth(sample, server.heads()))
                                .orElseGet(() -> growth.after(sample, state, since, lag.ages(), server.heads()))))
                : OptionalDouble.empty();
        return new Measures(
                slot,
                retainedBytes,
                unconfirmedBytes,
                slot.map(SlotFacts::heldBeforeConfirmBytes).orElse(0L),
                sample.lag(),
                Mismatch.unattendedGap(sample).map(Gap::bytes).orElse(0L),
                sample.mismatch().ahead().map(Mismatch.Ahead::bytes).orElse(0L),
                rate,
                Forecast.NONE,
                spilledRecently(millis));
    }

    private long spilledRecently(long now) {
        return spilled.increaseSince(now - RECENTLY.toMillis());
    }
}
