package io.outboxcdc.it.repair;

import io.outboxcdc.it.fixture.StackWithoutCommitTimes;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.StackOptions;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.LongStream;

/**
 * Runs {@code -Droutine.sequences} sequences of routine operations, with consecutive seeds from {@code -Droutine.seed}, and
 * {@code -Droutine.pipelines} of them at once.
 */
@Tag("full")
class RoutineModelIT {

    /** The broker expires and compacts within a second, instead of minutes. */
    private static final Map<String, String> BROKER = Map.of(
            "log.retention.check.interval.ms",
            "500",
            "log.initial.task.delay.ms",
            "0",
            "log.cleaner.backoff.ms",
            "500");

    @Test
    void onlyARealLossPagesAndItsRowsSurviveRetention(@TempDir Path folder) throws IOException {
        long first = Long.getLong("routine.seed", 1);
        Map<Boolean, List<Long>> seeds =
                SeededSettings.byCommitTimes(LongStream.range(first, first + Long.getLong("routine.sequences", 1)));
        if (!seeds.get(true).isEmpty()) {
            try (OutboxPipeline own = TestStacks.startWithoutConnector(options())) {
                runAll(own.stack(), seeds.get(true));
            }
        }
        if (!seeds.get(false).isEmpty()) {
            try (StackWithoutCommitTimes own = StackWithoutCommitTimes.start(options(), folder)) {
                runAll(own.stack(), seeds.get(false));
            }
        }
    }

    private static StackOptions options() {
        return TestHome.options()
                .withBrokerSettings(BROKER, Map.of())
                .withWorkerSettings(Map.of("offset.flush.interval.ms", "300"));
    }

    private static void runAll(LocalStack stack, List<Long> seeds) {
        ExecutorService threads = Executors.newFixedThreadPool(Integer.getInteger("routine.pipelines", 1));
        try {
            Assertions.assertAll(seeds.stream()
                    .map(seed -> threads.submit(() -> run(stack, seed)))
                    .<Executable>map(result -> result::get)
                    .toList());
        } finally {
            threads.shutdownNow();
        }
    }

    private static boolean run(LocalStack stack, long seed) throws Exception {
        try (RoutinePipeline pipeline =
                new RoutinePipeline(stack, "routine" + Long.toHexString(seed), RoutineSequence.layout(seed))) {
            List<String> steps = SeededSettings.expiresUnaudited(seed)
                    ? new UnauditedSequence(pipeline, seed).run()
                    : new RoutineSequence(pipeline, seed).run();
            System.out.println("Seed " + seed + " passed: " + String.join("; ", steps));
            return true;
        } catch (AssertionError e) {
            System.out.println(e.getMessage());
            throw e;
        }
    }
}
