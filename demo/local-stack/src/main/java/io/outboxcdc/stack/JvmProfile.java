package io.outboxcdc.stack;

import java.util.List;

/** How the broker's and the worker's JVMs are tuned. */
public enum JvmProfile {

    /** Small heaps and only the C1 compiler, which halves the startup CPU time. For demos and tests. */
    QUICK_START(
            "256m",
            "320m",
            "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages"),

    /** Larger heaps and the optimizing compiler, for measuring throughput. */
    THROUGHPUT("512m", "768m", "-XX:+UseG1GC"),

    /**
     * Fixed heaps, so that no contender pays for growing them. The young generation is fixed too: G1 would shrink it, and its
     * frequent pauses would decide the latency's tail. The benchmark reads the heaps over JMX, on the loopback address.
     */
    BENCHMARK(
            "1g",
            "1g",
            "-XX:+UseG1GC -Xms1g -Xmn600m -XX:+AlwaysPreTouch -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages -Djava.rmi.server.hostname=127.0.0.1");

    private final String brokerHeap;
    private final String workerHeap;
    private final String flags;

    JvmProfile(String brokerHeap, String workerHeap, String flags) {
        this.brokerHeap = brokerHeap;
        this.workerHeap = workerHeap;
        this.flags = flags;
    }

    String brokerHeap() {
        return brokerHeap;
    }

    String workerHeap() {
        return workerHeap;
    }

    List<String> flags() {
        return List.of(flags.split(" ", -1));
    }
}
