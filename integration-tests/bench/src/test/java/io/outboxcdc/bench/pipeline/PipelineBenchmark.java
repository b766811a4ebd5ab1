package io.outboxcdc.bench.pipeline;

import io.outboxcdc.stack.GivenDatabaseConsent;
import io.outboxcdc.stack.JvmProfile;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.StackException;
import io.outboxcdc.stack.StackOptions;
import io.outboxcdc.stack.StackSize;
import io.outboxcdc.stack.StartupProgress;
import org.apache.kafka.common.KafkaException;

import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Runs a {@link Plan}: a warm-up, then each scenario in rounds in which the contenders take turns. */
public record PipelineBenchmark(
        Plan plan,
        Testbed testbed,
        ExecutorService threads,
        Consumer<String> progress,
        Consumer<PipelineReport> save,
        PipelineReport report) {

    private static final Set<Scenario.Kind> READING_HEAP =
            Set.of(Scenario.Kind.MEMORY, Scenario.Kind.IDLE, Scenario.Kind.HELD);

    /**
     * Starts a stack for each cluster, and passes the report so far to {@code save} after each trial. Throws {@link StackException} if a
     * component fails, or a contender does not deliver its events.
     */
    public static PipelineReport run(
            Plan plan, StackOptions options, Consumer<String> progress, Consumer<PipelineReport> save)
            throws InterruptedException {
        Map<Brokers, List<Scenario>> byBrokers = plan.scenarios().stream()
                .filter(plan::measures)
                .sorted()
                .collect(
                        Collectors.groupingBy(scenario -> scenario.shape.brokers(), TreeMap::new, Collectors.toList()));
        ExecutorService threads = Executors.newCachedThreadPool();
        try (Delay delay = Delay.open()) {
            PipelineReport report = new PipelineReport(plan, delay.kind());
            for (Map.Entry<Brokers, List<Scenario>> group : byBrokers.entrySet()) {
                progress.accept("starting PostgreSQL, Kafka and Kafka Connect");
                delay.setRoundTrip(Duration.ZERO);
                StackOptions stack = stackOf(options, group.getKey(), delay)
                        .withWorkerSettings(Map.of(
                                "exactly.once.source.support",
                                group.getValue().get(0).exactlyOnce() ? "enabled" : "disabled"));
                try (OutboxPipeline pipeline = OutboxPipeline.startWithoutConnector(
                        stack, GivenDatabaseConsent.NONE, StartupProgress.SILENT)) {
                    new PipelineBenchmark(
                                    plan,
                                    new Testbed(pipeline.stack(), delay, options.home()),
                                    threads,
                                    progress,
                                    save,
                                    report)
                            .runScenarios(group.getValue());
                }
            }
            save.accept(report);
            return report;
        } catch (IOException | SQLException | ExecutionException | KafkaException e) {
            throw new StackException(
                    "The benchmark failed: " + e.getMessage() + ". Rerun with --work-folder to keep the logs.", e);
        } finally {
            threads.shutdownNow();
        }
    }

    private static StackOptions stackOf(StackOptions given, Brokers brokers, Delay delay) {
        // Kafka's defaults. With the stack's short session, a busy machine would fence brokers.
        Map<String, String> settings =
                new HashMap<>(Map.of("broker.session.timeout.ms", "9000", "broker.heartbeat.interval.ms", "2000"));
        if (brokers == Brokers.DISTANT_UNLIMITED) {
            settings.put("socket.receive.buffer.bytes", "-1");
        }
        StackOptions options = given.withJvms(JvmProfile.BENCHMARK).withBrokerSettings(settings, Map.of());
        if (brokers == Brokers.NEAR) {
            return options;
        }
        return options.workFolder()
                .map(folder ->
                        options.withWorkFolder(folder.resolve(brokers.name().toLowerCase(Locale.ROOT))))
                .orElse(options)
                .withSize(new StackSize(brokers == Brokers.THREE ? 3 : 1, 1))
                .withDetour(delay::addressOf);
    }

    private void runScenarios(List<Scenario> scenarios)
            throws SQLException, InterruptedException, ExecutionException, IOException {
        boolean exactlyOnce = scenarios.get(0).exactlyOnce();
        boolean warm = false;
        for (Scenario scenario : scenarios) {
            if (scenario == Scenario.WRITER) {
                compareWriters();
            } else if (READING_HEAP.contains(scenario.kind)
                    && ModuleLayer.boot().findModule("jdk.attach").isEmpty()) {
                progress.accept(scenario + ": skipped, because it needs a JDK");
            } else {
                if (exactlyOnce && !scenario.exactlyOnce()) {
                    progress.accept("restarting the worker without exactly-once");
                    testbed.disableExactlyOnce();
                    exactlyOnce = false;
                    warm = false;
                }
                if (!warm) {
                    warmUp(firstDrainOf(scenario), plan.warmUps(), plan.shortSeconds());
                }
                warm = true;
                comparePublishers(scenario);
            }
        }
    }

    private static Scenario firstDrainOf(Scenario scenario) {
        if (!scenario.exactlyOnce()) {
            return Scenario.AT_LEAST_ONCE_DRAIN;
        }
        return scenario.shape.brokers() == Brokers.THREE ? Scenario.CLUSTER_2MS_3P : Scenario.DRAIN_240B_X10;
    }

    /** Runs trials whose results are discarded. Every contender that runs in a JVM gets the same ones. */
    private void warmUp(Scenario scenario, int rounds, int latencySeconds)
            throws SQLException, InterruptedException, ExecutionException, IOException {
        for (int round = 0; round < rounds; round++) {
            for (Publisher publisher : plan.order(scenario, 0)) {
                if (publisher != Publisher.RAW_SLOT) {
                    show(scenario + " warm-up", publisher, measure(scenario, publisher, latencySeconds));
                }
            }
        }
    }

    private void comparePublishers(Scenario scenario)
            throws SQLException, InterruptedException, ExecutionException, IOException {
        progress.accept(scenario + ": preparing");
        // The first drains neither optimize the code that runs for each batch, nor write the partitions of other
        // shapes.
        if (scenario.kind == Scenario.Kind.LATENCY || !scenario.shape.equals(Shape.P3)) {
            warmUp(scenario, 1, plan.seconds());
        }
        for (int round = 0; !plan.order(scenario, round).isEmpty(); round++) {
            for (Publisher publisher : plan.order(scenario, round)) {
                add(
                        scenario,
                        round,
                        publisher.toString(),
                        measure(scenario, publisher, plan.secondsOf(scenario, publisher)));
            }
        }
    }

    private Measurement measure(Scenario scenario, Publisher publisher, int latencySeconds)
            throws SQLException, InterruptedException, ExecutionException, IOException {
        try (Trial trial = testbed.start(publisher, scenario, plan.events(scenario))) {
            return switch (scenario.kind) {
                case DRAIN -> new Measurement(Drain.measure(trial, testbed.cluster()));
                case MEMORY -> new Measurement(LiveHeap.peakOfDrain(trial, threads));
                case LATENCY ->
                    Latency.measure(
                            trial,
                            scenario,
                            latencySeconds,
                            threads,
                            publisher == Publisher.RELAY || publisher == Publisher.RAW_SLOT
                                    ? Optional.empty()
                                    : Optional.of(testbed.cluster()));
                case IDLE -> new Measurement(Idle.measure(trial, Duration.ofSeconds(plan.shortSeconds())));
                case HELD ->
                    new Measurement(new HeldAggregate(trial, testbed.connect(), progress).measure(plan.held()));
                case WRITER -> throw new IllegalArgumentException("The writer scenario has no publisher.");
            };
        }
    }

    private void compareWriters() throws SQLException, InterruptedException, ExecutionException {
        progress.accept("writer warm-up");
        WriterCost.measure(testbed.database(), 1, threads);
        for (int round = 0; round < plan.roundsOf(Scenario.WRITER, false); round++) {
            for (Map.Entry<WriterCost.Work, Double> rate : WriterCost.measure(
                            testbed.database(), plan.shortSeconds(), threads)
                    .entrySet()) {
                WriterCost.Work work = rate.getKey();
                add(Scenario.WRITER, round, work.label, new Measurement(Map.of(work.figure, rate.getValue())));
            }
        }
    }

    private void add(Scenario scenario, int round, String contender, Measurement measured) {
        report.add(scenario, contender, measured);
        save.accept(report);
        show(scenario + " round " + (round + 1), contender, measured);
    }

    private void show(String step, Object contender, Measurement measured) {
        progress.accept(step + ", " + contender + ": "
                + new TreeMap<>(measured.figures())
                        .entrySet().stream()
                                .map(figure -> PipelineReport.number(figure.getValue()) + " " + figure.getKey().title)
                                .collect(Collectors.joining("; ")));
    }
}
