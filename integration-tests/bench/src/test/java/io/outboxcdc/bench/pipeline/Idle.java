package io.outboxcdc.bench.pipeline;

import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;

/** Measures a whole worker whose connectors are streaming and have nothing to deliver. */
final class Idle {

    private Idle() {}

    static Map<Figure, Double> measure(Trial trial, Duration window)
            throws SQLException, InterruptedException, IOException {
        trial.receive(trial.backlog(), id -> {}, () -> {});
        double heap = LiveHeap.now(trial);
        // Wait, because the JIT compiler is still busy with the startup.
        Thread.sleep(window.toMillis());
        Duration before = trial.cpu().orElseThrow();
        long start = System.nanoTime();
        Thread.sleep(window.toMillis());
        double percent = 100.0 * trial.cpu().orElseThrow().minus(before).toNanos() / (System.nanoTime() - start);
        return Map.of(Figure.CPU_PERCENT, percent, Figure.HEAP_MIB, heap);
    }
}
