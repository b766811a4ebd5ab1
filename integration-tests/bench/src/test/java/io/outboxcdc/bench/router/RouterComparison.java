package io.outboxcdc.bench.router;

import org.openjdk.jmh.profile.GCProfiler;
import org.openjdk.jmh.results.BenchmarkResult;
import org.openjdk.jmh.results.IterationResult;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.Options;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;

import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

import static io.outboxcdc.bench.pipeline.PipelineReport.median;

/**
 * Measures both routers on the same records, alternating between separate JVMs. Both timings include creating the input record,
 * so the ratios are slightly closer to 1 than those of the routers alone.
 *
 * @param progress receives a short description before each measurement
 */
public record RouterComparison(Effort effort, Consumer<String> progress) {

    /** A small heap and the serial collector cause the least noise. The worker's defaults matter little here. */
    static final List<String> JVM_OPTIONS = List.of("-Xms512m", "-Xmx512m", "-XX:+UseSerialGC");

    private static final String ALLOCATION = "gc.alloc.rate.norm";

    /**
     * Measures one case after the other.
     *
     * @throws BenchmarkException if a measuring JVM could not be run to its end
     */
    public List<CaseResult> run(List<RouterCase> cases) {
        List<CaseResult> results = new ArrayList<>();
        for (RouterCase work : cases) {
            Map<Contender, List<IterationResult>> iterations = new EnumMap<>(Contender.class);
            for (int round = 1; round <= effort.rounds; round++) {
                for (Contender contender : Contender.values()) {
                    progress.accept("case %d of %d, %s: %s router, round %d of %d"
                            .formatted(
                                    results.size() + 1,
                                    cases.size(),
                                    work.label,
                                    contender.label,
                                    round,
                                    effort.rounds));
                    iterations
                            .computeIfAbsent(contender, any -> new ArrayList<>())
                            .addAll(measure(work, contender));
                }
            }
            results.add(new CaseResult(
                    work,
                    cost(iterations.getOrDefault(Contender.OURS, List.of())),
                    cost(iterations.getOrDefault(Contender.STOCK, List.of()))));
        }
        return results;
    }

    private List<IterationResult> measure(RouterCase work, Contender contender) {
        Options options = new OptionsBuilder()
                .include("^" + RouterBenchmark.class.getName().replace(".", "\\.") + "\\.route$")
                .param("work", work.name())
                .param("contender", contender.name())
                .forks(1)
                .warmupIterations(effort.warmups)
                .warmupTime(TimeValue.milliseconds(effort.iterationMillis))
                .measurementIterations(effort.iterations)
                .measurementTime(TimeValue.milliseconds(effort.iterationMillis))
                .addProfiler(GCProfiler.class)
                .jvmArgs(JVM_OPTIONS.toArray(String[]::new))
                .shouldFailOnError(true)
                .verbosity(VerboseMode.SILENT)
                .build();
        try {
            return new Runner(options)
                    .run().stream()
                            .map(RunResult::getBenchmarkResults)
                            .flatMap(Collection::stream)
                            .map(BenchmarkResult::getIterationResults)
                            .flatMap(Collection::stream)
                            .toList();
        } catch (RunnerException e) {
            throw new BenchmarkException(work, contender, e);
        }
    }

    private static Cost cost(List<IterationResult> iterations) {
        return new Cost(
                median(iterations.stream()
                        .map(iteration -> iteration.getPrimaryResult().getScore())
                        .toList()),
                median(iterations.stream().map(RouterComparison::allocation).toList()));
    }

    private static double allocation(IterationResult iteration) {
        String name = iteration.getSecondaryResults().keySet().stream()
                .filter(candidate -> candidate.endsWith(ALLOCATION))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("JMH's profiler of allocations has found nothing"));
        return Objects.requireNonNull(iteration.getSecondaryResults().get(name)).getScore();
    }
}
