package io.outboxcdc.bench.pipeline;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Samples a JVM's heap after forced collections. Resident memory would only show the configured heap size. */
final class LiveHeap {

    private static final long INTERVAL_MILLIS = 300;
    private static final double MIB = 1 << 20;

    private LiveHeap() {}

    /** The live heap of the trial's JVM, in MiB. */
    static double now(Trial trial) throws IOException, InterruptedException {
        return sample(trial.jvm().orElseThrow(), new CountDownLatch(0)) / MIB;
    }

    static Map<Figure, Double> peakOfDrain(Trial trial, ExecutorService threads)
            throws SQLException, InterruptedException, ExecutionException {
        CountDownLatch drained = new CountDownLatch(1);
        Future<Long> peak = threads.submit(() -> sample(trial.jvm().orElseThrow(), drained));
        try {
            trial.receive(trial.backlog(), id -> {}, () -> {});
        } finally {
            drained.countDown();
        }
        return Map.of(Figure.PEAK_HEAP_MIB, peak.get() / MIB);
    }

    private static long sample(ProcessHandle process, CountDownLatch drained) throws IOException, InterruptedException {
        try (AttachedJvm jvm = new AttachedJvm(process.pid())) {
            MemoryMXBean memory = ManagementFactory.newPlatformMXBeanProxy(
                    jvm.beans(), ManagementFactory.MEMORY_MXBEAN_NAME, MemoryMXBean.class);
            long peak = 0;
            do {
                memory.gc();
                peak = Math.max(peak, memory.getHeapMemoryUsage().getUsed());
            } while (!drained.await(INTERVAL_MILLIS, TimeUnit.MILLISECONDS));
            return peak;
        }
    }
}
