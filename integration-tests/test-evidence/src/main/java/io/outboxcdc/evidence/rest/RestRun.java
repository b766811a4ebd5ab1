package io.outboxcdc.evidence.rest;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Runs classes side by side until the deadline, and records each result. Start it with {@code .ci/rest}. */
public final class RestRun {

    private record Finished(TestClass test, TestJvm jvm, String state, Duration took) {}

    private final ResultFile results;
    private final List<String> jvmOptions;
    private final String release;
    private final String commit;
    private final boolean recorded;
    private final Set<String> failed = new TreeSet<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CompletionService<Finished> completions = new ExecutorCompletionService<>(threads);
    private final List<TestClass> running = new ArrayList<>();
    private final List<Finished> idle = new ArrayList<>();

    private RestRun(ResultFile results, List<String> jvmOptions, String release, String commit, boolean recorded) {
        this.results = results;
        this.jvmOptions = jvmOptions;
        this.release = release;
        this.commit = commit;
        this.recorded = recorded;
    }

    /** The arguments are the deadline in epoch seconds, the version, the commit, JVM options, {@code --}, and the request. */
    public static void main(String[] args) throws IOException, InterruptedException, ExecutionException {
        Instant deadline = Instant.ofEpochSecond(Long.parseLong(args[0]));
        List<String> arguments = List.of(args);
        int separator = arguments.indexOf("--");
        Request request = Request.of(arguments.subList(separator + 1, args.length));
        List<String> options = new ArrayList<>(arguments.subList(3, separator));
        options.addAll(request.properties());
        Path home = Path.of("").toAbsolutePath();
        ResultFile results = new ResultFile(home.resolve(".ci/record.tsv"));

        List<TestClass> found = new ArrayList<>();
        for (Suite suite : Suite.in(home)) {
            try (TestJvm jvm = new TestJvm(suite, options)) {
                found.addAll(jvm.list());
            }
        }
        if (request.isRecorded()) {
            results.align(found);
        } else {
            System.out.println("This run is not recorded, because a property other than a seed can omit cases.");
        }

        List<TestClass> plan;
        try {
            plan = request.classes().isEmpty()
                    ? Plan.oldestFirst(found, results)
                    : Plan.named(found, request.classes());
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage());
            System.exit(2);
            return;
        }
        RestRun rest = new RestRun(results, options, args[1], args[2], request.isRecorded());
        found.stream()
                .filter(test -> results.of(test).state().equals(Result.FAILED))
                .forEach(test -> rest.failed.add(test.name()));
        List<TestClass> omitted = rest.run(plan, deadline);

        if (!rest.failed.isEmpty()) {
            System.err.println("These classes have failed. Find the cause, and then run them by name: " + rest.failed);
            System.exit(1);
        }
        if (!request.classes().isEmpty() && !omitted.isEmpty()) {
            List<String> names = omitted.stream().map(TestClass::name).toList();
            System.err.println("These named classes did not run. Allow more minutes: " + names);
            System.exit(1);
        }
    }

    /** Returns the classes that did not fit in the time. */
    private List<TestClass> run(List<TestClass> plan, Instant deadline)
            throws IOException, InterruptedException, ExecutionException {
        List<TestClass> waiting = new ArrayList<>(plan);
        List<TestClass> omitted = new ArrayList<>(plan);
        try {
            while (true) {
                waiting.removeIf(test -> !Plan.fits(results.of(test), Instant.now(), deadline));
                Optional<TestClass> next = Plan.next(waiting, running);
                if (next.isPresent()) {
                    waiting.remove(next.get());
                    start(next.get());
                    omitted.remove(next.get());
                } else if (running.isEmpty()) {
                    break;
                } else {
                    awaitOne();
                }
            }
        } finally {
            threads.shutdown();
            idle.forEach(finished -> finished.jvm().close());
        }
        System.out.printf(
                "%d classes ran, and %d did not fit in the time.%n", plan.size() - omitted.size(), omitted.size());
        return omitted;
    }

    private void start(TestClass test) throws IOException {
        if (test.tags().contains("docker") && !Boolean.getBoolean("rest.docker")) {
            save(test, Result.LACKS + "docker", Duration.ZERO);
            return;
        }
        TestJvm jvm = jvmFor(test);
        running.add(test);
        completions.submit(() -> {
            Instant start = Instant.now();
            return new Finished(test, jvm, jvm.run(test), Duration.between(start, Instant.now()));
        });
    }

    /** An idle JVM may still hold a stack, so it ends unless this class takes it over. */
    private TestJvm jvmFor(TestClass test) throws IOException {
        Optional<Finished> reused = idle.stream()
                .filter(last ->
                        last.test().suite().equals(test.suite()) && last.test().needsStack() == test.needsStack())
                .findFirst();
        reused.ifPresent(idle::remove);
        idle.forEach(last -> last.jvm().close());
        idle.clear();
        return reused.isPresent() ? reused.get().jvm() : new TestJvm(test.suite(), jvmOptions);
    }

    private void awaitOne() throws IOException, InterruptedException, ExecutionException {
        Finished finished = completions.take().get();
        running.remove(finished.test());
        save(finished.test(), finished.state(), finished.took());
        // A failed test may have left its stack broken.
        if (finished.state().equals(Result.FAILED)) {
            finished.jvm().close();
        } else {
            idle.add(finished);
        }
    }

    private void save(TestClass test, String state, Duration took) throws IOException {
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        if (recorded) {
            results.put(test, results.of(test).after(state, release, commit, now, took));
        }
        if (state.equals(Result.FAILED)) {
            failed.add(test.name());
        } else {
            failed.remove(test.name());
        }
        System.out.printf("%6d s  %s: %s%n", took.toSeconds(), test.name(), state);
    }
}
