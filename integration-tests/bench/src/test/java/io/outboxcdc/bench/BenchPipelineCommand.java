package io.outboxcdc.bench;

import io.outboxcdc.bench.pipeline.PipelineBenchmark;
import io.outboxcdc.bench.pipeline.PipelineReport;
import io.outboxcdc.bench.pipeline.Plan;
import io.outboxcdc.bench.pipeline.Publisher;
import io.outboxcdc.bench.pipeline.Scenario;
import io.outboxcdc.cli.console.Invocation;
import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.stack.StackOptions;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;

/** Compares whole pipelines on a local stack. */
@Command(
        name = "pipeline",
        description = {
            "Benchmarks this pipeline against stock Debezium on a temporary local stack: throughput, latency, CPU, memory and insert cost.",
            "Takes about three hours on two cores, 8 GB of memory and 10 GB of disk. Run it on an idle machine. As root under unshare --net, it delays IP packets instead of using a proxy."
        })
final class BenchPipelineCommand implements Callable<Integer> {

    private static final int MAX_ROUNDS = 25;

    @Spec
    private CommandSpec command = CommandSpec.create();

    @Mixin
    private JsonFile json = new JsonFile();

    @Option(
            names = "--quick",
            description = "Use small backlogs and short trials. The JVMs are not fully warm, so the results are rough.")
    private boolean quick;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "Trials per contender and scenario (default: 5, or 2 with --quick).")
    private @Nullable Integer rounds;

    @Option(
            names = "--other-rounds",
            paramLabel = "N",
            description = "Trials for figures without a performance target (default: --rounds).")
    private @Nullable Integer otherRounds;

    @Option(
            names = "--max-rounds",
            paramLabel = "SCENARIO=N",
            split = ",",
            description = "Limit the trials of these scenarios.")
    private Map<Scenario, Integer> maxRounds = new EnumMap<>(Scenario.class);

    @Option(
            names = "--scenario",
            paramLabel = "NAME",
            split = ",",
            description = "Run only these: ${COMPLETION-CANDIDATES}.")
    private @Nullable Set<Scenario> scenarios;

    @Option(
            names = "--contender",
            paramLabel = "NAME",
            split = ",",
            description = "Run only these: ${COMPLETION-CANDIDATES}.")
    private @Nullable Set<Publisher> contenders;

    @Option(
            names = "--backlog",
            paramLabel = "EVENTS",
            description = "Small events per drain (default: 150000, or 30000 with --quick).")
    private @Nullable Integer backlog;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description =
                    "Length of a latency trial (default: 30, or 2 with --quick). Except with --quick and in latency-10,"
                            + " trials are extended until each contender's rounds add up to 20,000 events.")
    private @Nullable Integer seconds;

    @Option(names = "--work-folder", paramLabel = "DIR", description = "Keep data and logs here.")
    private @Nullable Path workFolder;

    @Override
    public Integer call() throws InterruptedException {
        json.check(command);
        if (workFolder != null && workFolder.toString().isEmpty()) {
            throw new UsageError("--work-folder is empty; specify a new or empty directory.");
        }
        Plan plan = plan();
        StackOptions stack = StackOptions.of(Invocation.home());
        PrintWriter err = command.commandLine().getErr();
        PipelineReport report = PipelineBenchmark.run(
                plan,
                workFolder == null ? stack : stack.withWorkFolder(workFolder),
                step -> err.println("  " + step),
                partial -> json.write(partial::writeJson));
        command.commandLine().getOut().append(report.text()).flush();
        return 0;
    }

    private Plan plan() {
        int count = checked("--rounds", Objects.requireNonNullElse(rounds, quick ? 2 : 5));
        Set<Scenario> selected = Objects.requireNonNullElse(scenarios, EnumSet.allOf(Scenario.class));
        Set<Publisher> publishers = Objects.requireNonNullElse(contenders, EnumSet.allOf(Publisher.class));
        maxRounds.values().forEach(limit -> checked("--max-rounds", limit));
        int other = checked("--other-rounds", Objects.requireNonNullElse(otherRounds, count));
        int events =
                checked("--backlog", Objects.requireNonNullElse(backlog, quick ? 30_000 : 150_000), 100, 5_000_000);
        int length = checked("--seconds", Objects.requireNonNullElse(seconds, quick ? 2 : 30), 1, 600);
        Plan plan = new Plan(selected, publishers, count, other, Map.copyOf(maxRounds), events, length, quick);
        if (!plan.measuresAnything()) {
            throw new UsageError(
                    "--contender " + publishers + " takes no part in --scenario " + selected + "; omit one option.");
        }
        return plan;
    }

    private int checked(String option, int count) {
        return checked(option, count, 1, MAX_ROUNDS);
    }

    private int checked(String option, int count, int min, int max) {
        if (count < min || count > max) {
            throw new UsageError(option + " is " + count + "; use " + min + " to " + max + ".");
        }
        return count;
    }
}
