package io.outboxcdc.monitor.recovery;

import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.Observation;
import io.outboxcdc.health.state.SlotState;
import io.outboxcdc.monitor.config.Configuration;
import io.outboxcdc.monitor.inspect.EventIdFilter;
import io.outboxcdc.operations.recovery.RecoveryOptions;
import io.outboxcdc.operations.recovery.RecoveryService;
import io.outboxcdc.operations.recovery.RecoveryTarget;
import io.outboxcdc.operations.recovery.SlotConnector;
import io.outboxcdc.operations.recovery.SlotWatcher;
import io.outboxcdc.operations.recovery.SlotWatcher.State;
import io.outboxcdc.operations.recovery.SlotWatcher.Update;
import io.outboxcdc.operations.recovery.UnattendedChoice;
import io.outboxcdc.pipeline.binding.PipelineChoice;
import io.outboxcdc.pipeline.binding.PipelineFinder;
import io.outboxcdc.pipeline.connect.TaskFailure;
import io.outboxcdc.pipeline.connect.reader.Admission;
import io.outboxcdc.pipeline.connect.reader.ConnectTarget;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.operation.ProgressLog;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.slot.SlotRegistration;
import io.outboxcdc.service.Job;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.PrintWriter;
import java.io.Writer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;

/** Runs the checks of {@code slot recover --watch} for one pipeline. Other threads may only call {@link #obstacles}. */
final class RecoveryLoop {

    private static final Logger LOG = LoggerFactory.getLogger("slot-monitor.recovery");

    /** A slow source must not be taken for an unavailable one. */
    private static final Duration EVIDENCE_TIMEOUT = Duration.ofSeconds(15);

    /** On a first start, the monitor is usually up before its connector, which is no reason to warn. */
    private static final Duration STARTUP = Duration.ofMinutes(10);

    /** While the samples show that all is well, only one check in this many runs, because each logs in. */
    private static final int QUIET_EVERY = 120;

    private static final Duration MAX_WRITE_PAUSE = Duration.ofSeconds(10);

    private final DatabaseAddress address;
    private final ConnectTarget cluster;
    private final List<ExpectedSlot> shards;
    private final String pipeline;
    private final boolean named;
    private final Set<String> secrets;
    private final Duration interval;
    private final Supplier<HealthSample> healthSample;

    /** The sentences for the status page, by connector. */
    private final Map<String, String> obstacles = new ConcurrentSkipListMap<>();

    private final long started = System.nanoTime();
    private boolean starting = true;

    /** The latest state of each connector. */
    private final Map<String, State> states = new HashMap<>();

    private int skipsLeft;

    RecoveryLoop(
            Configuration configuration,
            List<ExpectedSlot> shards,
            boolean named,
            Supplier<HealthSample> healthSample) {
        ExpectedSlot first = shards.get(0);
        this.address = Objects.requireNonNull(configuration.recoveries().get(first.database()));
        // The recovery gathers its own evidence, for which it must see every connector.
        this.cluster = configuration.clusterWithKafka(first).orElseThrow().admitting(Admission.ALL);
        this.shards = shards;
        this.pipeline = Shard.of(first.connector().orElseThrow().name()).base();
        this.named = named;
        this.secrets = configuration.secrets();
        this.interval = configuration.sampleInterval();
        this.healthSample = healthSample;
    }

    Job start() {
        RecoveryService service = service();
        // Otherwise a Connect outage at the start would look as if the service had gone.
        shards.forEach(shard ->
                service.announce(address, shard.connector().orElseThrow().name(), shard.slot()));
        return Job.every("slot-monitor-recovery-" + pipeline, interval, () -> check(service), service::close);
    }

    List<String> obstacles() {
        return List.copyOf(obstacles.values());
    }

    private void check(RecoveryService service) throws InterruptedException {
        // The monitor records a lost slot before a recovery replaces it.
        if (healthSample.get().databases().isEmpty()) {
            return;
        }
        starting = starting && System.nanoTime() - started < STARTUP.toNanos() && awaitsConnector();
        boolean delivers = shards.stream().allMatch(this::delivers);
        if (!starting && (!delivers || --skipsLeft < 0)) {
            skipsLeft = 0;
            service.checkAll();
            if (delivers && Set.copyOf(states.values()).equals(Set.of(State.STREAMING))) {
                skipsLeft = QUIET_EVERY;
            }
        }
    }

    /** Whether the latest sample shows a running task on an intact slot, with no replay pending. */
    private boolean delivers(ExpectedSlot shard) {
        SlotStatus slot =
                healthSample.get().slot(shard.database(), shard.slot()).orElse(null);
        if (slot == null || !slot.finding().state().flows()) {
            return false;
        }
        Observation seen = slot.observation();
        return seen.isSlotActive()
                && seen.reported().isRunning()
                && seen.recovery().isEmpty()
                && seen.server()
                        .value()
                        .map(server -> server.registered().get(shard.slot()))
                        .filter(SlotRegistration::replayPending)
                        .isEmpty();
    }

    /** Whether every slot is intact, and its connector is not yet deployed or reading. */
    private boolean awaitsConnector() {
        return shards.stream()
                .allMatch(shard -> healthSample
                        .get()
                        .slot(shard.database(), shard.slot())
                        .filter(slot -> awaitsConnector(
                                slot.observation(), slot.finding().state()))
                        .isPresent());
    }

    static boolean awaitsConnector(Observation seen, SlotState slot) {
        // While everything starts at once, a sample of the database can time out.
        if (seen.server().value().isEmpty()) {
            return true;
        }
        return seen.slot().isPresent()
                && slot.impact() != SlotState.Impact.SKIPS_EVENTS
                && seen.connectorFacts()
                        .map(ConnectorFacts::reported)
                        .filter(state ->
                                state.isHalted() || state.hasFailed() || (state.taskRuns() && seen.isSlotActive()))
                        .isEmpty();
    }

    private RecoveryService service() {
        RecoveryOptions options = new RecoveryOptions(
                Optional.empty(),
                /* acceptLoss= */ false,
                Optional.empty(),
                MAX_WRITE_PAUSE,
                /* unattended= */ true,
                /* full= */ false);
        // Each step is logged as an update.
        ProgressLog silent = new ProgressLog(new PrintWriter(Writer.nullWriter()));
        return new RecoveryService(
                new UnattendedChoice(cluster, finder()),
                this::target,
                listener -> new SlotWatcher(options, interval, silent, listener),
                this::report);
    }

    private Supplier<PipelineChoice> finder() {
        if (named) {
            return () -> PipelineChoice.named(pipeline);
        }
        PipelineFinder finder = new PipelineFinder(
                Optional.of(cluster.watching(Set.of())),
                Optional.of(address),
                EVIDENCE_TIMEOUT,
                /* slotOrTableGiven= */ false);
        return () -> finder.check(pipeline);
    }

    private RecoveryTarget target(SlotConnector chosen, String shard) {
        Properties kafka = new Properties();
        kafka.putAll(cluster.kafka());
        return RecoveryTarget.of(SlotConnector.of(cluster, shard, chosen.demand(), chosen.guard()), address, kafka);
    }

    private void report(String connector, Update update) {
        if (Thread.currentThread().isInterrupted()) {
            return;
        }
        String message = shown(update.message());
        if (update.state() == State.STREAMING) {
            LOG.info("Connector {}: {} {}", connector, update.state(), message);
        } else {
            LOG.warn("Connector {}: {} {}", connector, update.state(), message);
        }
        // A report about one shard ends the one about the whole pipeline, such as that Connect is unavailable.
        states.remove(pipeline);
        states.put(connector, update.state());
        obstacles.remove(pipeline);
        obstacles.remove(connector);
        if (update.state() == State.WAITING || update.state() == State.RETRYING) {
            obstacles.put(connector, "The recovery of connector " + connector + " is waiting. " + withoutIds(message));
        }
        update.needsOperator().ifPresent(why -> obstacles.put(connector, "Connector " + connector + ": " + shown(why)));
    }

    private String shown(String text) {
        String line = text.replaceAll("\\s*\\n\\s*", " ");
        for (String secret : secrets) {
            line = line.replace(secret, "***");
        }
        return line;
    }

    /** The page needs no token. A report can quote a task's failure. */
    private String withoutIds(String message) {
        boolean mayQuoteEvent = shards.stream()
                .flatMap(shard -> healthSample.get().slot(shard.database(), shard.slot()).stream())
                .flatMap(slot -> slot.observation().failure().stream())
                .anyMatch(TaskFailure::mayNameEvent);
        return mayQuoteEvent || EventIdFilter.namesEvent(message) ? "The monitor's log has the reason." : message;
    }
}
