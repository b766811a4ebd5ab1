package io.outboxcdc.it.monitor.simulation;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.alert.Diagnosis;
import io.outboxcdc.health.alert.Severity;
import io.outboxcdc.health.metric.KafkaHistory;
import io.outboxcdc.health.metric.Measurement;
import io.outboxcdc.health.metric.Measurements;
import io.outboxcdc.health.sample.Evaluator;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.Sampler;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.ConnectorView;
import io.outboxcdc.health.state.Forecast;
import io.outboxcdc.health.state.OpenWriter;
import io.outboxcdc.health.state.PublicationFacts;
import io.outboxcdc.health.state.PublicationFacts.OutboxWrites;
import io.outboxcdc.health.state.ServerFacts;
import io.outboxcdc.health.state.SlotFacts;
import io.outboxcdc.health.state.Thresholds;
import io.outboxcdc.health.state.WalCleanup;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.monitor.alert.Alert;
import io.outboxcdc.monitor.alert.AlertEngine;
import io.outboxcdc.monitor.incident.Incident;
import io.outboxcdc.monitor.incident.Incidents;
import io.outboxcdc.monitor.incident.Notification;
import io.outboxcdc.monitor.incident.SlotDependencies;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.catalog.Catalog;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import io.outboxcdc.pipeline.postgres.catalog.ServerSettings;
import io.outboxcdc.pipeline.postgres.slot.ComparisonMark;
import io.outboxcdc.pipeline.postgres.slot.PublicationChange;
import io.outboxcdc.pipeline.postgres.slot.SlotHarms;
import io.outboxcdc.sql.internal.task.Lsn;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.Set;

/** The monitor's own evaluator, metrics and alert rules with their defaults, fed with samples in place of a server. */
final class Engine {

    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final Pipeline PIPELINE = Pipeline.withoutConnector("outbox", "outbox");

    private final Client client;
    private final List<Evaluator.Input> inputs;
    private OptionalLong limit;
    private OptionalLong disk = OptionalLong.empty();
    private Evaluator evaluator = evaluator();
    private AlertEngine alerts = alerts();

    private List<Incident> incidents = List.of();
    private List<AlertRule> firing = List.of();
    private List<Object> situation = List.of();
    private int changedAt;

    record Result(SlotStatus slot, List<AlertRule> firing) {

        boolean pages() {
            return firing.stream().anyMatch(rule -> rule.severity() == Severity.PAGE);
        }

        double secondsLeft() {
            return slot.measures().forecast().slotLostSeconds().orElse(Double.POSITIVE_INFINITY);
        }
    }

    /** A sample on which every rule has run. {@code notifications} are those that it caused. */
    record Outcome(
            int second,
            double secondsLeft,
            List<Measurement> measurements,
            List<Alert> alerts,
            List<Notification> notifications) {}

    Engine(Client client, long limit) {
        this(client, OptionalLong.of(limit));
    }

    Engine(Client client, OptionalLong limit) {
        this.client = client;
        this.limit = limit;
        this.inputs = List.of(new Evaluator.Input(
                client.expected(), new ConnectorView.NotWatched(), Optional.empty(), Optional.empty()));
    }

    void setLimit(long bytes) {
        limit = OptionalLong.of(bytes);
    }

    void setDisk(long bytes) {
        disk = OptionalLong.of(bytes);
    }

    /** Keeps only what the state file holds. */
    void restart() {
        Sampler.Saved samples = evaluator.save();
        List<AlertEngine.Track> tracks = alerts.save();
        evaluator = evaluator();
        evaluator.restore(samples);
        alerts = alerts();
        alerts.restore(tracks, Duration.ofMinutes(1));
    }

    /** Takes over another engine's samples. */
    void continueFrom(Engine other) {
        evaluator.restore(other.evaluator.save());
    }

    Result take(Sample sample) {
        HealthSample health = evaluate(sample);
        SlotStatus slot = health.slots().get(0);
        if (areRulesDue(sample.second(), slot)) {
            firing = raise(health, measure(health)).stream()
                    .filter(alert -> alert.resolved().isEmpty())
                    .map(Alert::rule)
                    .toList();
        }
        return new Result(slot, firing);
    }

    /** Unlike {@link #take}, this always runs the rules, and groups their alerts into incidents. */
    Outcome takeWithIncidents(Sample sample) {
        HealthSample health = evaluate(sample);
        List<Measurement> measurements = measure(health);
        List<Alert> raised = raise(health, measurements);
        incidents = Incidents.after(incidents, raised, SlotDependencies.of(health), health.time());
        return new Outcome(
                sample.second(),
                secondsLeft(health),
                measurements,
                raised,
                incidents.stream()
                        .map(Incident::latest)
                        .filter(notification -> notification.time().equals(health.time()))
                        .toList());
    }

    /** Only the forecast, without the rules. */
    double secondsLeft(Sample sample) {
        return secondsLeft(evaluate(sample));
    }

    private static double secondsLeft(HealthSample health) {
        return health.slots().get(0).nextLimit().map(Forecast.Event::seconds).orElse(Double.POSITIVE_INFINITY);
    }

    private HealthSample evaluate(Sample sample) {
        Instant now = START.plusSeconds(sample.second());
        Reading<ServerFacts> reading = Reading.known(server(sample));
        List<SlotStatus> slots = evaluator.evaluate(now, "db", reading, Optional.empty(), inputs);
        return new HealthSample(
                now, Duration.ZERO, List.of(evaluator.status("db", reading, server -> List.of())), slots, List.of());
    }

    private static List<Measurement> measure(HealthSample health) {
        return Measurements.of(health, new Measurements.Extras(new KafkaHistory()));
    }

    private List<Alert> raise(HealthSample health, List<Measurement> measurements) {
        return alerts.evaluate(health.time(), measurements, (rule, labels, over) -> Diagnosis.NONE);
    }

    /**
     * The rules cost far more than the evaluator. They see the three samples from each change of what they page for, and otherwise
     * one a minute, or one an hour while no alert is pending.
     */
    private boolean areRulesDue(int second, SlotStatus slot) {
        double left = new Result(slot, firing).secondsLeft();
        List<Object> now = List.of(
                slot.finding().state(),
                slot.observation().retention().level(),
                left < 3600,
                Double.isInfinite(left),
                slot.measures().lag().seconds() > 900,
                slot.measures().retainedBytes() > 50_000_000_000L);
        if (!now.equals(situation)) {
            situation = now;
            changedAt = second;
        }
        return second - changedAt <= 10 || (second % 60 == 0 && !alerts.save().isEmpty()) || second % 3600 == 0;
    }

    private ServerFacts server(Sample sample) {
        Lsn head = new Lsn(sample.head());
        SlotFacts slot = slot(sample);
        Map<String, SlotFacts> slots = Map.of("outbox", slot);
        OptionalLong free =
                disk.stream().map(bytes -> bytes - sample.retained()).findAny();
        return new ServerFacts(
                18,
                "1",
                START,
                1,
                Optional.empty(),
                false,
                head,
                head,
                head,
                settings(),
                new ServerFacts.Wal(sample.retained(), 0, false, free, disk, WalCleanup.WORKING),
                slots,
                slots,
                List.of(ServerFacts.Holder.of(slot, head, 0)),
                sample.writerSeconds() == 0
                        ? List.of()
                        : List.of(new OpenWriter(
                                false, "7", "9", sample.writerSeconds(), "", OptionalDouble.empty(), Optional.empty())),
                List.of(),
                List.of(),
                client == Client.QUIET ? Map.of("outbox", publication(sample)) : Map.of(),
                Map.of(),
                Map.of(),
                Map.of(),
                Optional.empty(),
                SlotHarms.NONE);
    }

    private ServerSettings settings() {
        return new ServerSettings("logical", limit, Sample.GB, 60_000, 0, 16 * Sample.MB, 10, 1, 10, 1, false);
    }

    private SlotFacts slot(Sample sample) {
        Optional<Integer> pid = Optional.of(sample.pid()).filter(found -> found > 0);
        long unsent = sample.head() - sample.sent();
        return new SlotFacts(
                "outbox",
                new ReplicationSlot(
                        "pgoutput",
                        "db",
                        pid,
                        "",
                        false,
                        false,
                        false,
                        Optional.of(new Lsn(sample.restart())),
                        Optional.of(new Lsn(sample.confirmed()))),
                "reserved",
                limit.stream().map(bytes -> bytes - sample.retained()).findAny(),
                0,
                Optional.empty(),
                false,
                false,
                pid.map(found -> new SlotFacts.Walsender(
                        found,
                        "",
                        OptionalDouble.of(1),
                        Optional.of(new Lsn(sample.sent())),
                        unsent,
                        Optional.of(unsent > 0 ? "WalSenderWriteData" : "WalSenderWaitForWal"),
                        0,
                        0)),
                Optional.empty(),
                false,
                OptionalDouble.empty());
    }

    private PublicationFacts publication(Sample sample) {
        Catalog catalog = new Catalog(
                "db",
                "UTF8",
                settings(),
                List.of(),
                List.of(),
                Optional.of(new Catalog.Publication(1, List.of("insert"), true, Optional.empty(), false)),
                Optional.empty(),
                Optional.empty(),
                List.of());
        return new PublicationFacts(
                PIPELINE,
                catalog,
                Set.of(),
                Optional.of(new OutboxWrites(sample.events(), sample.events())),
                ComparisonMark.Marks.NONE,
                PublicationChange.NONE,
                List.of());
    }

    private static Evaluator evaluator() {
        return new Evaluator(
                List.of(TestMonitors.target("db", "", "", List.of(), List.of())),
                Thresholds.USUAL,
                Duration.ofSeconds(5));
    }

    private static AlertEngine alerts() {
        return new AlertEngine(new AlertEngine.Settings(Duration.ofMinutes(1), Map.of(), Set.of()));
    }
}
