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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.PrintWriter;
import java.io.Writer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;

/** Runs the checks of {@code slot recover --watch} for one pipeline. Other threads may only call {@link #obstacles} and {@link #stop}. */
final class RecoveryLoop {

    private static final Logger LOG = LoggerFactory.getLogger("slot-monitor.recovery");

    /** A slow source must not be taken for an unavailable one. */
    private static final Duration EVIDENCE_TIMEOUT = Duration.ofSeconds(15);

    /** On a first start, the monitor is usually up before its connector, which is no reason to warn. */
    private static final Duration STARTUP = Duration.ofMinutes(10);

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

    /** A library can swallow an interrupt. */
    private volatile boolean stopped;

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

    void run() {
        try (RecoveryService service = service()) {
            // Otherwise a Connect outage at the start would look as if the service had gone.
            shards.forEach(shard ->
                    service.announce(address, shard.connector().orElseThrow().name(), shard.slot()));
            while (!stopped) {
                // The monitor records a lost slot before a recovery replaces it.
                if (!healthSample.get().databases().isEmpty()) {
                    check(service);
                }
                Thread.sleep(interval.toMillis());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    void stop() {
        stopped = true;
    }

    List<String> obstacles() {
        return List.copyOf(obstacles.values());
    }

    private void check(RecoveryService service) throws InterruptedException {
        try {
            starting = starting && System.nanoTime() - started < STARTUP.toNanos() && awaitsConnector();
            if (!starting) {
                service.checkAll();
            }
        } catch (RuntimeException | Error e) {
            // Otherwise the thread would end, and the monitor would run on without its recovery.
            LOG.error("A check of connector {} failed.", pipeline, e);
        }
    }

    /** Whether every slot is intact, and its connector is not yet deployed or reading. */
    private boolean awaitsConnector() {
        return shards.stream()
                .allMatch(shard -> healthSample
                        .get()
                        .slot(shard.database(), shard.slot())
                        .filter(RecoveryLoop::awaitsConnector)
                        .isPresent());
    }

    private static boolean awaitsConnector(SlotStatus slot) {
        Observation seen = slot.observation();
        return seen.slot().isPresent()
                && slot.finding().state().impact() != SlotState.Impact.SKIPS_EVENTS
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
        if (stopped) {
            return;
        }
        String message = shown(update.message());
        if (update.state() == State.STREAMING) {
            LOG.info("Connector {}: {} {}", connector, update.state(), message);
        } else {
            LOG.warn("Connector {}: {} {}", connector, update.state(), message);
        }
        // A report about one shard ends the one about the whole pipeline, such as that Connect is unavailable.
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
