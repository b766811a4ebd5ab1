package io.outboxcdc.bench.pipeline;

import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;

/** The garbage collections of some JVMs. A few of them can decide a latency's p99, whichever connector runs. */
record Pauses(long count, long millis) {

    /** Since their start. */
    static Pauses of(List<Long> pids) throws IOException {
        long count = 0;
        long millis = 0;
        for (long pid : pids) {
            try (AttachedJvm jvm = new AttachedJvm(pid)) {
                for (GarbageCollectorMXBean collector :
                        ManagementFactory.getPlatformMXBeans(jvm.beans(), GarbageCollectorMXBean.class)) {
                    count += collector.getCollectionCount();
                    millis += collector.getCollectionTime();
                }
            }
        }
        return new Pauses(count, millis);
    }

    Pauses since(Pauses earlier) {
        return new Pauses(count - earlier.count, millis - earlier.millis);
    }
}
