package io.outboxcdc.it.benchmarks;

import io.outboxcdc.it.fixture.ExpiredRecords;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RepairPipeline;
import io.outboxcdc.it.fixture.RepairPipeline.Layout;
import io.outboxcdc.it.fixture.SequencedEvents;
import io.outboxcdc.it.fixture.StackWithoutCommitTimes;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.stack.JvmProfile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Times the recovery of 100 events, in a new JVM, as the expired history before them grows through {@code -Dincident.sizes}. There
 * is no audit, and the server has no commit timestamps.
 */
@Tag("benchmark")
class ExpiredHistoryBenchmarkIT {
    private static final String NAME = "expired";
    private static final String TOPIC = NAME + ".event.order";
    private static final Duration LONG = Duration.ofMinutes(20);

    @Test
    void costOfASmallIncident(@TempDir Path folder) throws Exception {
        try (StackWithoutCommitTimes servers =
                        StackWithoutCommitTimes.start(TestHome.options().withJvms(JvmProfile.THROUGHPUT), folder);
                RepairPipeline own = new RepairPipeline(servers.stack(), NAME, Layout.SHIPPED, Map.of());
                SequencedEvents events = new SequencedEvents(own.stack, own.address, TOPIC, 1_000, 240)) {
            List<Double> seconds = new ArrayList<>();
            for (String size :
                    System.getProperty("incident.sizes", "200000,2000000").split(",", -1)) {
                events.write(Integer.parseInt(size) - events.written());
                events.awaitArrived(events.written(), LONG);
                ExpiredRecords.awaitPassed(own.stack, own.address, NAME, "true");
                ExpiredRecords.purge(own.stack, TOPIC);
                own.execute("VACUUM ANALYZE outbox");
                own.stop(own.shards.get(0));
                own.execute("SELECT pg_drop_replication_slot(?)", NAME);
                events.write(100);

                long start = System.nanoTime();
                Outboxctl.spawn(
                                TestStacks.environment(own.stack, own.address.jdbcUrl()),
                                "slot",
                                "recover",
                                "--yes",
                                "--connector=" + NAME)
                        .expect(0, LONG);
                double took = (System.nanoTime() - start) / 1e9;

                seconds.add(took);
                System.out.printf(Locale.ROOT, "%s expired: %.1f s, ratio %.2f%n", size, took, took / seconds.get(0));
            }
            events.assertAllArriveOnce();
        }
    }
}
