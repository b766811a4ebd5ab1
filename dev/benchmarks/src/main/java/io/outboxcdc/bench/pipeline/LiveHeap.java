package io.outboxcdc.bench.pipeline;

import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;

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
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** Samples a JVM's heap after forced collections. Resident memory would only show the configured heap size. */
final class LiveHeap {

    private static final long INTERVAL_MILLIS = 300;
    private static final double MIB = 1 << 20;

    private LiveHeap() {}

    /** The live heap of the trial's JVM, in MiB. */
    static double now(Trial trial) throws IOException, InterruptedException {
        try {
            return sample(trial.jvm().orElseThrow(), new CountDownLatch(0)) / MIB;
        } catch (AttachNotSupportedException e) {
            throw new IOException("cannot attach to the worker", e);
        }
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

    @SuppressWarnings("BanJNDI") // the address comes from our own child process
    private static long sample(ProcessHandle jvm, CountDownLatch drained)
            throws IOException, AttachNotSupportedException, InterruptedException {
        VirtualMachine machine = VirtualMachine.attach(Long.toString(jvm.pid()));
        try (JMXConnector jmx = JMXConnectorFactory.connect(new JMXServiceURL(machine.startLocalManagementAgent()))) {
            MemoryMXBean memory = ManagementFactory.newPlatformMXBeanProxy(
                    jmx.getMBeanServerConnection(), ManagementFactory.MEMORY_MXBEAN_NAME, MemoryMXBean.class);
            long peak = 0;
            do {
                memory.gc();
                peak = Math.max(peak, memory.getHeapMemoryUsage().getUsed());
            } while (!drained.await(INTERVAL_MILLIS, TimeUnit.MILLISECONDS));
            return peak;
        } finally {
            machine.detach();
        }
    }
}
