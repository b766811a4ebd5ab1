package io.outboxcdc.it.repair;

import io.outboxcdc.it.fixture.RepairModel;
import io.outboxcdc.it.fixture.RepairPipeline;
import io.outboxcdc.it.fixture.RepairPipeline.Layout;
import io.outboxcdc.it.fixture.SharedPipeline;
import io.outboxcdc.it.fixture.StackWithoutCommitTimes;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.stack.LocalStack;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;

/**
 * Runs {@code -Drepair.sequences} sequences of repairs, with consecutive seeds from {@code -Drepair.seed}.
 * A seed also decides the layout, the {@link SeededSettings}, and whether letters hold their aggregates.
 * {@code -Drepair.pipelines} of each layout, at most three, run at once. {@code -Drepair.stride=8} keeps to the first seed's layout and mode.
 */
@Tag("full")
class RepairModelIT {
    @Test
    void kafkaMatchesTheModelAfterEveryStep(@TempDir Path folder) throws Exception {
        long first = Long.getLong("repair.seed", 1);
        long stride = Long.getLong("repair.stride", 1);
        long sequences = Long.getLong("repair.sequences", 1);
        Map<Boolean, List<Long>> seeds =
                SeededSettings.byCommitTimes(LongStream.range(0, sequences).map(n -> first + n * stride));
        if (!seeds.get(true).isEmpty()) {
            try (SharedPipeline shared = SharedPipeline.startWithoutConnector()) {
                runAll(shared.stack(), seeds.get(true));
            }
        }
        if (!seeds.get(false).isEmpty()) {
            try (StackWithoutCommitTimes own = StackWithoutCommitTimes.start(TestHome.options(), folder)) {
                runAll(own.stack(), seeds.get(false));
            }
        }
    }

    /** The seeds that expire records come last, because a pipeline keeps its topics. */
    private static void runAll(LocalStack stack, List<Long> all) throws Exception {
        List<Layout> layouts = List.of(Layout.values());
        ExecutorService threads = Executors.newCachedThreadPool();
        List<Executable> results = new ArrayList<>();
        try {
            for (Layout layout : layouts) {
                Queue<Long> seeds = new ConcurrentLinkedQueue<>(all.stream()
                        .filter(seed -> layouts.get(Math.floorMod(seed, layouts.size())) == layout)
                        .sorted(Comparator.comparing(SeededSettings::expiresUnaudited)
                                .thenComparing(RepairSequence::holds))
                        .toList());
                Map<String, String> settings =
                        RepairSettings.of(new RepairModel(1, seeds.stream().allMatch(RepairSequence::holds)));
                for (int n = Math.min(seeds.size(), Integer.getInteger("repair.pipelines", 1)); n > 0; n--) {
                    RepairPipeline own = new RepairPipeline(stack, "model" + results.size(), layout, settings);
                    Future<Boolean> result = threads.submit(() -> run(own, seeds));
                    results.add(result::get);
                }
            }
            Assertions.assertAll(results);
        } finally {
            threads.shutdownNow();
        }
    }

    /** Stops at the first failure, which leaves the pipeline in an unknown state. */
    private static boolean run(RepairPipeline own, Queue<Long> seeds) throws SQLException {
        try (own) {
            for (Shard shard : own.shards) {
                own.awaitConfirmed(shard);
            }
            for (Long seed = seeds.poll(); seed != null; seed = seeds.poll()) {
                List<String> steps = new RepairSequence(own, seed).run();
                System.out.println("Seed " + seed + " passed on " + own.layout + ": " + String.join("; ", steps));
            }
            return true;
        } catch (AssertionError e) {
            System.out.println(e.getMessage());
            throw e;
        }
    }
}
