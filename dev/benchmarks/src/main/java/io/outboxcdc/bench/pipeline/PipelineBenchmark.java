package io.outboxcdc.bench.pipeline;

import io.outboxcdc.stack.GivenDatabaseConsent;
import io.outboxcdc.stack.JvmProfile;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.StackException;
import io.outboxcdc.stack.StackOptions;
import io.outboxcdc.stack.StartupProgress;
import org.apache.kafka.common.KafkaException;

import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Runs a {@link Plan}: a warm-up, then each scenario in rounds in which the contenders take turns. */
public final class PipelineBenchmark {

    private final Plan plan;
    private final Testbed testbed;
    private final ExecutorService threads;
    private final Consumer<String> progress;
    private final PipelineReport report;

    private PipelineBenchmark(Plan plan, Testbed testbed, ExecutorService threads, Consumer<String> progress) {
        this.plan = plan;
        this.testbed = testbed;
        this.threads = threads;
        this.progress = progress;
        report = new PipelineReport(plan);
    }

    /** Starts a stack for the run. Throws {@link StackException} if a component fails, or a contender does not deliver its events */
    public static PipelineReport run(Plan plan, StackOptions options, Consumer<String> progress)
            throws InterruptedException {
        progress.accept("starting PostgreSQL, Kafka and Kafka Connect");
        ExecutorService threads = Executors.newCachedThreadPool();
        try (OutboxPipeline pipeline = OutboxPipeline.startWithoutConnector(
                options.withJvms(JvmProfile.BENCHMARK), GivenDatabaseConsent.NONE, StartupProgress.SILENT)) {
            return new PipelineBenchmark(plan, new Testbed(pipeline.stack(), options.home()), threads, progress)
                    .runScenarios();
        } catch (IOException | SQLException | ExecutionException | KafkaException e) {
            throw new StackException(
                    "The benchmark failed: " + e.getMessage() + ". Rerun with --work-folder to keep the logs.", e);
        } finally {
            threads.shutdownNow();
        }
    }

    private PipelineReport runScenarios() throws SQLException, InterruptedException, ExecutionException {
        if (!plan.scenarios().equals(Set.of(Scenario.WRITER))) {
            warmUp();
        }
        for (Scenario scenario : new TreeSet<>(plan.scenarios())) {
            if (scenario == Scenario.WRITER) {
                compareTables();
            } else if (scenario == Scenario.MEMORY
                    && ModuleLayer.boot().findModule("jdk.attach").isEmpty()) {
                progress.accept("memory: skipped, because it needs a JDK");
            } else {
                comparePublishers(scenario);
            }
        }
        return report;
    }

    private void warmUp() throws SQLException, InterruptedException, ExecutionException {
        // Each kind of load takes other branches, and the first use of one discards compiled code.
        for (Scenario scenario : List.of(Scenario.LATENCY, Scenario.DRAIN_4KB_X1)) {
            if (plan.scenarios().contains(scenario)) {
                warmUp(scenario, 1);
            }
        }
        warmUp(Scenario.DRAIN_240B_X10, plan.warmUps());
    }

    private void warmUp(Scenario scenario, int rounds) throws SQLException, InterruptedException, ExecutionException {
        prepare(scenario);
        for (int round = 0; round < rounds; round++) {
            for (Publisher publisher : plan.order(round)) {
                if (publisher != Publisher.RAW_SLOT) {
                    show("warm-up " + (round + 1) + "/" + rounds, publisher, measure(scenario, publisher));
                }
            }
        }
    }

    private void prepare(Scenario scenario) throws SQLException {
        progress.accept(scenario + ": preparing");
        testbed.prepare(scenario, plan.events(scenario));
    }

    private void comparePublishers(Scenario scenario) throws SQLException, InterruptedException, ExecutionException {
        if (scenario != Scenario.DRAIN_240B_X10) {
            // That one reuses the backlog of the warm-up.
            prepare(scenario);
        }
        for (int round = 0; round < plan.rounds(); round++) {
            for (Publisher publisher : plan.order(round)) {
                if (scenario != Scenario.MEMORY || publisher != Publisher.RAW_SLOT) {
                    add(scenario, round, publisher.toString(), measure(scenario, publisher));
                }
            }
        }
    }

    private Map<Figure, Double> measure(Scenario scenario, Publisher publisher)
            throws SQLException, InterruptedException, ExecutionException {
        if (scenario == Scenario.LATENCY) {
            // The events of the previous trial must not become a backlog.
            testbed.prepare(scenario, plan.events(scenario));
        }
        try (Trial trial = testbed.start(publisher, scenario, plan.events(scenario))) {
            return switch (scenario) {
                case LATENCY -> Latency.measure(trial, plan.seconds(), threads);
                case MEMORY -> PeakHeap.measure(trial, threads);
                default -> Drain.measure(trial);
            };
        }
    }

    private void compareTables() throws SQLException, InterruptedException, ExecutionException {
        progress.accept("writer warm-up");
        WriterCost.measure(testbed.database(), 1, threads);
        for (int round = 0; round < plan.rounds(); round++) {
            for (Map.Entry<String, Double> table : WriterCost.measure(testbed.database(), plan.seconds(), threads)
                    .entrySet()) {
                add(Scenario.WRITER, round, table.getKey(), Map.of(Figure.INSERTS_PER_SECOND, table.getValue()));
            }
        }
    }

    private void add(Scenario scenario, int round, String contender, Map<Figure, Double> figures) {
        report.add(scenario, contender, figures);
        show(scenario + " " + (round + 1) + "/" + plan.rounds(), contender, figures);
    }

    private void show(String step, Object contender, Map<Figure, Double> figures) {
        progress.accept(step + ", " + contender + ": "
                + new TreeMap<>(figures)
                        .entrySet().stream()
                                .map(figure -> PipelineReport.number(figure.getValue()) + " " + figure.getKey().title)
                                .collect(Collectors.joining("; ")));
    }
}
