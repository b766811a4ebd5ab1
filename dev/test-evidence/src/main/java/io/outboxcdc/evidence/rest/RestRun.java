package io.outboxcdc.evidence.rest;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/** Runs classes two at a time until the deadline, and records each result. Start it with {@code .ci/rest}. */
public final class RestRun {

    /** More stacks would starve each other on two cores. */
    private static final int JVMS = 2;

    private record Finished(TestClass test, TestJvm jvm, String state, Duration took) {}

    private final ResultFile results;
    private final List<String> jvmOptions;
    private final String release;
    private final String commit;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CompletionService<Finished> completions = new ExecutorCompletionService<>(threads);
    private final List<TestJvm> idle = new ArrayList<>();
    private int running;

    private RestRun(ResultFile results, List<String> jvmOptions, String release, String commit) {
        this.results = results;
        this.jvmOptions = jvmOptions;
        this.release = release;
        this.commit = commit;
    }

    /** The arguments are the deadline in epoch seconds, the version, the commit, and then JVM options and class names. */
    public static void main(String[] args) throws IOException, InterruptedException, ExecutionException {
        Instant deadline = Instant.ofEpochSecond(Long.parseLong(args[0]));
        List<String> options =
                Stream.of(args).skip(3).filter(each -> each.startsWith("-")).toList();
        List<String> names =
                Stream.of(args).skip(3).filter(each -> !each.startsWith("-")).toList();
        Path home = Path.of("").toAbsolutePath();
        ResultFile results = new ResultFile(home.resolve(".ci/record.tsv"));

        List<TestClass> found = new ArrayList<>();
        for (Suite suite : Suite.in(home)) {
            try (TestJvm jvm = new TestJvm(suite, options)) {
                found.addAll(jvm.list());
            }
        }
        results.align(found);

        List<TestClass> plan;
        try {
            plan = names.isEmpty() ? Plan.oldestFirst(found, results) : Plan.named(found, names);
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage());
            System.exit(2);
            return;
        }
        new RestRun(results, options, args[1], args[2]).run(plan, deadline);

        List<String> failed = found.stream()
                .filter(test -> results.of(test).state().equals(Result.FAILED))
                .map(TestClass::name)
                .toList();
        if (!failed.isEmpty()) {
            System.err.println("These classes have failed, and run again only when you name them: " + failed);
            System.exit(1);
        }
    }

    private void run(List<TestClass> plan, Instant deadline)
            throws IOException, InterruptedException, ExecutionException {
        int postponed = 0;
        try {
            for (TestClass test : plan) {
                if (!startInTime(test, deadline)) {
                    postponed++;
                }
            }
            awaitAtMost(0);
        } finally {
            threads.shutdown();
            idle.forEach(TestJvm::close);
        }
        System.out.printf("%d classes ran, and %d did not fit in the time.%n", plan.size() - postponed, postponed);
    }

    private boolean startInTime(TestClass test, Instant deadline)
            throws IOException, InterruptedException, ExecutionException {
        if (test.tags().contains("docker") && !Boolean.getBoolean("rest.docker")) {
            save(test, Result.LACKS + "docker", Duration.ZERO);
            return true;
        }
        // The first check spares the wait for a class that cannot fit anyway.
        if (!Plan.fits(results.of(test), Instant.now(), deadline)) {
            return false;
        }
        int others = test.runsAlone() ? 0 : JVMS - 1;
        awaitAtMost(others);
        if (!Plan.fits(results.of(test), Instant.now(), deadline)) {
            return false;
        }
        TestJvm jvm = jvmFor(test.suite(), others);
        running++;
        completions.submit(() -> {
            Instant start = Instant.now();
            return new Finished(test, jvm, jvm.run(test), Duration.between(start, Instant.now()));
        });
        if (test.runsAlone()) {
            awaitAtMost(0);
        }
        return true;
    }

    /** An idle JVM may hold a stack, so it counts like a running one. */
    private TestJvm jvmFor(Suite suite, int others) throws IOException {
        Optional<TestJvm> reused =
                idle.stream().filter(jvm -> jvm.suite().equals(suite)).findFirst();
        reused.ifPresent(idle::remove);
        while (running + idle.size() > others) {
            idle.remove(0).close();
        }
        return reused.isPresent() ? reused.get() : new TestJvm(suite, jvmOptions);
    }

    private void awaitAtMost(int classes) throws IOException, InterruptedException, ExecutionException {
        while (running > classes) {
            Finished finished = completions.take().get();
            running--;
            save(finished.test(), finished.state(), finished.took());
            // A failed test may have left its stack broken.
            if (finished.state().equals(Result.FAILED)) {
                finished.jvm().close();
            } else {
                idle.add(finished.jvm());
            }
        }
    }

    private void save(TestClass test, String state, Duration took) throws IOException {
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        results.put(test, results.of(test).after(state, release, commit, now, took));
        System.out.printf("%6d s  %s: %s%n", took.toSeconds(), test.name(), state);
    }
}
