package io.outboxcdc.it.repair;

import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.LongStream;

/**
 * Runs {@code -Droutine.sequences} sequences of routine operations, with consecutive seeds from {@code -Droutine.seed}, and
 * {@code -Droutine.pipelines} of them at once.
 */
@Tag("ci")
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
    void onlyARealLossPagesAndItsRowsSurviveRetention() {
        long first = Long.getLong("routine.seed", 1);
        ExecutorService threads = Executors.newFixedThreadPool(Integer.getInteger("routine.pipelines", 1));
        try (OutboxPipeline stack = TestStacks.startWithoutConnector(TestHome.options()
                .withBrokerSettings(BROKER, Map.of())
                .withWorkerSettings(Map.of("offset.flush.interval.ms", "300")))) {
            Assertions.assertAll(LongStream.range(0, Long.getLong("routine.sequences", 1))
                    .mapToObj(n -> threads.submit(() -> run(stack.stack(), first + n)))
                    .<Executable>map(result -> result::get)
                    .toList());
        } finally {
            threads.shutdownNow();
        }
    }

    private static boolean run(LocalStack stack, long seed) throws Exception {
        try (RoutinePipeline pipeline =
                new RoutinePipeline(stack, "routine" + Long.toHexString(seed), RoutineSequence.layout(seed))) {
            System.out.println(
                    "Seed " + seed + " passed: " + String.join("; ", new RoutineSequence(pipeline, seed).run()));
            return true;
        } catch (AssertionError e) {
            System.out.println(e.getMessage());
            throw e;
        }
    }
}
