package io.outboxcdc.monitor;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.metric.KafkaHistory;
import io.outboxcdc.health.metric.Measurement;
import io.outboxcdc.health.metric.Measurements;
import io.outboxcdc.health.metric.UnresolvedWatch;
import io.outboxcdc.health.read.DatabaseTarget;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.Sampler;
import io.outboxcdc.health.sample.Sources;
import io.outboxcdc.health.verdict.AlertCondition;
import io.outboxcdc.health.verdict.HealthReport;
import io.outboxcdc.monitor.act.Actions;
import io.outboxcdc.monitor.alert.Alert;
import io.outboxcdc.monitor.alert.AlertEngine;
import io.outboxcdc.monitor.alert.Links;
import io.outboxcdc.monitor.alert.Receiver;
import io.outboxcdc.monitor.config.Configuration;
import io.outboxcdc.monitor.discovery.Bindings;
import io.outboxcdc.monitor.discovery.SlotDiscovery;
import io.outboxcdc.monitor.incident.Incident;
import io.outboxcdc.monitor.incident.Incidents;
import io.outboxcdc.monitor.incident.SlotDependencies;
import io.outboxcdc.monitor.inspect.Inspection;
import io.outboxcdc.monitor.recovery.DiskGuards;
import io.outboxcdc.monitor.recovery.RecoverySchedule;
import io.outboxcdc.monitor.serve.Pages;
import io.outboxcdc.monitor.serve.Trends;
import io.outboxcdc.monitor.serve.View;
import io.outboxcdc.monitor.upkeep.UpkeepSchedule;
import io.outboxcdc.pipeline.connect.reader.ConnectTarget;
import io.outboxcdc.pipeline.postgres.slot.Presence;
import io.outboxcdc.service.Job;
import io.outboxcdc.service.ReadOnlyServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/** A running monitor. One thread samples, evaluates the rules and takes actions. Other threads serve the latest sample and send alerts. */
public final class SlotMonitor implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SlotMonitor.class);
    /** Every step of a sample has a timeout, so a sample that takes longer than this is hung. */
    private static final Duration LONGEST_SAMPLE = Duration.ofMinutes(5);

    private static final Duration SAVE_EVERY = Duration.ofSeconds(30);

    private final Configuration configuration;
    private final Optional<SlotDiscovery> discovery;
    private final Clock clock;
    private final Sources sources;
    private final Sampler sampler;
    private final AlertEngine engine;
    private final Notifier notifier;
    private final RecoveryServices recoveryServices;
    private final Actions actions;
    private final StateFile stateFile;
    private final KafkaHistory watch = new KafkaHistory();
    private final Trends trends = new Trends();
    private final AlertDetails details;
    private final UpkeepSchedule upkeep;
    private final AuditSchedule audits;
    private final RecoverySchedule recoveries;
    private final DiskGuards guards;
    private final PublicationComparisons comparisons;
    private final UnresolvedWatch unresolved;
    private volatile View view = View.NONE;
    private final Inspection site;
    private final ReadOnlyServer server;
    private final List<Presence> presences = new ArrayList<>();
    private volatile @Nullable Job sampling;
    private final AtomicBoolean told = new AtomicBoolean();
    private Instant savedAt = Instant.EPOCH;
    private List<Bindings> savedBindings = List.of();
    private List<Incident> incidents = List.of();
    private long samples;
    private long nextSample = System.nanoTime();

    private SlotMonitor(Configuration configuration, Optional<SlotDiscovery> discovery, List<Receiver> more)
            throws IOException {
        this.discovery = discovery;
        this.configuration = configuration;
        this.clock = Clock.systemUTC();
        this.sources = new Sources(configuration.databases(), configuration.clusters());
        this.sampler = new Sampler(
                clock, sources, configuration.databases(), configuration.thresholds(), configuration.sampleInterval());
        Configuration.Alerts alerts = configuration.alerts();
        this.engine =
                new AlertEngine(new AlertEngine.Settings(alerts.resolveAfter(), alerts.holds(), alerts.disabled()));
        this.details = new AlertDetails(
                configuration.secrets(),
                configuration.thresholds().writerAge(),
                configuration.databases().stream()
                        .collect(Collectors.toMap(DatabaseTarget::name, DatabaseTarget::server)),
                configuration.clusters().stream()
                        .collect(Collectors.toMap(
                                ConnectTarget::name,
                                cluster -> cluster.kafka().getOrDefault("bootstrap.servers", ""))));
        this.recoveryServices = new RecoveryServices(sources);
        this.actions = new Actions(
                configuration.actions(), sources, configuration.alerts().holds(), recoveryServices::isRecovering);
        this.audits = new AuditSchedule(configuration, () -> view.healthSample());
        this.recoveries = new RecoverySchedule(
                configuration,
                slot -> discovery.map(search -> search.isNamed(slot)).orElse(true),
                () -> view.healthSample());
        this.guards = new DiskGuards(configuration);
        this.comparisons = new PublicationComparisons(configuration);
        this.upkeep = new UpkeepSchedule(configuration, audits::delaysRetention);
        this.unresolved = new UnresolvedWatch(configuration.databases(), configuration.clusters());
        sources.yieldToOtherMonitors();
        this.stateFile = new StateFile(configuration.stateFile());
        this.site = new Inspection(
                configuration,
                new Pages(
                        () -> view,
                        clock,
                        clock.instant(),
                        LONGEST_SAMPLE.plus(configuration.sampleInterval()),
                        configuration.httpToken().isPresent()));
        this.server = ReadOnlyServer.start(
                configuration.httpAddress(), configuration.httpPort(), MonitorLinks.hostOfPage(alerts.runbook()), site);
        Links links = MonitorLinks.of(
                alerts.runbook(), configuration.httpAddress(), server.url().getPort());
        this.notifier = new Notifier(alerts, more, links, clock, this::onAlertSent);
    }

    /** Saves the state, so that a restart does not repeat the notification. During shutdown, the final save does. */
    private void onAlertSent() {
        told.set(true);
        Optional.ofNullable(sampling).ifPresent(Job::wake);
    }

    /**
     * Starts a monitor.
     *
     * @param more alert receivers in addition to the configured ones
     * @throws IOException if its port is unavailable, or the folder of its state file does not exist
     */
    public static SlotMonitor start(Configuration configuration, Receiver... more) throws IOException {
        return start(configuration, Optional.empty(), List.of(more));
    }

    static SlotMonitor start(Configuration configuration, Optional<SlotDiscovery> discovery, List<Receiver> more)
            throws IOException {
        new StateFile(configuration.stateFile()).requireFolder();
        SlotMonitor monitor = new SlotMonitor(configuration, discovery, more);
        monitor.restore();
        for (DatabaseTarget database : configuration.databases()) {
            Duration hungAfter = LONGEST_SAMPLE.plus(configuration.sampleInterval());
            monitor.presences.add(
                    new MonitorPresence(database, () -> monitor.view.healthSample(), monitor.guards, hungAfter)
                            .start());
        }
        monitor.upkeep.start();
        monitor.audits.start();
        monitor.recoveries.start();
        monitor.sampling = Job.paced("slot-monitor", monitor::tick);
        return monitor;
    }

    /** The URL of the status page. */
    public URI url() {
        return server.url();
    }

    /** Stops the monitor and saves its state. */
    @Override
    public void close() {
        server.close();
        site.close();
        audits.close();
        recoveries.close();
        upkeep.close();
        Optional.ofNullable(sampling).ifPresent(job -> job.finish(Duration.ofSeconds(10)));
        comparisons.close();
        guards.close();
        presences.forEach(Presence::close);
        notifier.close();
        if (samples > 0) {
            save(clock.instant());
        }
        unresolved.close();
        sources.close();
    }

    private void restore() {
        stateFile.read().ifPresent(state -> {
            sampler.restore(state.samples());
            Duration away = Duration.between(state.written().orElse(Instant.EPOCH), clock.instant());
            engine.restore(state.alerts(), away);
            state.kafka().ifPresent(seen -> watch.restore(seen, away));
            actions.restore(state.restarts());
            notifier.restore(state);
            state.incidents().ifPresent(saved -> incidents = saved.open());
            // Disabling the alert is how an operator retires the service.
            if (!configuration.alerts().disabled().contains(AlertRule.RECOVERY_SERVICE_GONE.alertName())) {
                state.recoveryServices().ifPresent(recoveryServices::restore);
            }
        });
    }

    /** Samples at a fixed rate, and skips those that a slow one has overrun. Returns the time until the next. */
    private Duration tick() {
        if (told.getAndSet(false)) {
            save(clock.instant());
        }
        long begin = System.nanoTime();
        if (begin - nextSample >= 0) {
            nextSample = begin + configuration.sampleInterval().toNanos();
            try {
                sample();
            } catch (RuntimeException | Error e) {
                LOG.error("A sample failed.", e);
            }
        }
        return Duration.ofNanos(nextSample - System.nanoTime());
    }

    private void sample() {
        comparisons.report(sampler);
        sampler.protect(guards.protectedDatabases());
        HealthSample healthSample = sampler.sample()
                .withUnwatched(discovery.map(SlotDiscovery::notices).orElse(List.of()));
        samples++;
        List<String> logged = view.healthSample().notices();
        healthSample.notices().stream()
                .filter(notice -> !logged.contains(notice))
                .forEach(notice -> LOG.warn("{}", notice));
        watch.take(healthSample);
        comparisons.startDue(healthSample);
        actions.after(healthSample);
        guards.after(healthSample);
        Instant now = healthSample.time();
        List<Measurement> measurements = new ArrayList<>(Measurements.of(
                healthSample, new Measurements.Extras(samples, actions.counts(now), watch, upkeep.counts())));
        measurements.addAll(unresolved.measure(healthSample));
        measurements.addAll(recoveryServices.measure(healthSample));
        measurements.addAll(notifier.measure());
        List<Alert> alerts = engine.evaluate(
                now,
                measurements,
                guards.explain(details.of(healthSample, measurements, upkeep.counts(), unresolved.parkedInboxes())));
        List<AlertCondition> conditions = AlertCondition.of(
                healthSample,
                measurements,
                configuration.alerts().disabled(),
                (rule, labels) -> alerts.stream()
                        .anyMatch(
                                alert -> alert.rule() == rule && alert.labels().equals(labels)));
        List<Incident> changed = Incidents.after(incidents, alerts, SlotDependencies.of(healthSample), now);
        incidents = changed.stream().filter(Incident::open).toList();
        view = view.after(
                        healthSample,
                        measurements,
                        alerts,
                        HealthReport.of(healthSample, unresolved.backlogs(), conditions),
                        trends.after(healthSample, sampler.histories()))
                .with(unresolved.parkedInboxes(), incidents, notifier.notices())
                .withIdleJobs(new IdleJobs(configuration, audits, recoveries, guards).after(healthSample));
        notifier.take(alerts, changed);
        if (Duration.between(savedAt, now).abs().compareTo(SAVE_EVERY) >= 0 || !savedBindings.equals(bindings())) {
            save(now);
        }
    }

    private List<Bindings> bindings() {
        return discovery.map(SlotDiscovery::bindings).orElse(List.of());
    }

    private void save(Instant now) {
        // Wait for the next interval even if the write fails, because the log may be on the same full disk.
        savedAt = now;
        savedBindings = bindings();
        StateFile.SavedIncidents open = new StateFile.SavedIncidents(incidents, notifier.saveNotifications());
        try {
            stateFile.write(new StateFile.State(
                    StateFile.FORM,
                    Optional.of(now),
                    sampler.save(),
                    engine.save(),
                    notifier.saveAlerts(),
                    actions.save(),
                    Optional.of(watch.save()),
                    Optional.of(open),
                    Optional.of(recoveryServices.save()),
                    savedBindings.stream().findFirst(),
                    Optional.of(savedBindings.stream().skip(1).toList())));
        } catch (IOException e) {
            LOG.warn("The state file {} cannot be written: {}", configuration.stateFile(), e.getMessage());
        }
    }
}
