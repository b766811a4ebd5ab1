package io.outboxcdc.it.benchmarks;

import io.outboxcdc.it.fixture.RefusedEvents;
import io.outboxcdc.it.fixture.RelayProcess;
import io.outboxcdc.it.fixture.RelayStack;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Drains {@code -Drelay.events} events of 240 B alone, and then beside {@code -Drelay.refused}
 * aggregates whose events Kafka has refused. Each drain starts a new relay, and is timed from its first marked batch to its last.
 *
 * <p>It also times how long healthy events wait after {@code -Drelay.backlog} events of as many aggregates, whose topic exists or is
 * missing. The wait includes the relay's start.
 */
@Tag("benchmark")
class RelayDrainBenchmarkIT {

    private static final int EVENTS = Integer.getInteger("relay.events", 60_000);
    private static final int REFUSED = Integer.getInteger("relay.refused", 30_000);
    private static final int BACKLOG = Integer.getInteger("relay.backlog", 400_000);
    private static final int HEALTHY = 400;
    private static final int ROUNDS = Integer.getInteger("relay.rounds", 3);
    private static final Duration LONG = Duration.ofMinutes(5);

    private int runs;

    @Test
    void healthyEventsDrainBesideRefusedOnes(@TempDir Path folder) throws Exception {
        List<Double> alone = new ArrayList<>();
        List<Double> beside = new ArrayList<>();
        try (RelayStack stack = RelayStack.start(folder)) {
            // Warms up the broker.
            drain(stack, folder);
            for (int round = 0; round < ROUNDS; round++) {
                alone.add(drain(stack, folder));
            }
            report("Alone", alone, alone);

            new RefusedEvents(stack, REFUSED).write();
            try (RelayProcess relay = start(stack, folder, Map.of()).awaitReady()) {
                long begin = System.nanoTime();
                relay.awaitMetric("outbox_relay_blocked_aggregates", REFUSED);
                System.out.printf(
                        Locale.ROOT,
                        "Blocking %,d aggregates took %.0f s%n",
                        REFUSED,
                        (System.nanoTime() - begin) / 1e9);
                relay.stop();
            }
            for (int round = 0; round < ROUNDS; round++) {
                beside.add(drain(stack, folder));
            }
            report("Beside refused events, relative to none", beside, alone);
        }
    }

    @Test
    void healthyEventsWaitForAMissingTopicOrForADeliveredBacklog(@TempDir Path folder) throws Exception {
        List<Double> delivered = new ArrayList<>();
        List<Double> missing = new ArrayList<>();
        try (RelayStack stack = RelayStack.start(folder)) {
            // Warms up the broker, and creates the relay's own topic.
            drain(stack, folder);
            for (int round = 0; round < ROUNDS; round++) {
                delivered.add(waitAfterBacklog(stack, folder, true));
                missing.add(waitAfterBacklog(stack, folder, false));
            }
        }
        reportWait("After a backlog that is delivered", delivered, delivered);
        reportWait("After one for a missing topic, relative to that", missing, delivered);
    }

    /** Returns the seconds from the relay's launch until it has marked the last healthy event. */
    private double waitAfterBacklog(RelayStack stack, Path folder, boolean topicExists) throws Exception {
        String backlog = "backlog" + runs;
        String healthy = "healthy" + runs;
        TestKafka kafka = TestKafka.of(stack.parts());
        kafka.createTopic("outbox.event." + healthy, Map.of());
        if (topicExists) {
            kafka.createTopic("outbox.event." + backlog, Map.of());
        }
        insert(stack, backlog, BACKLOG, BACKLOG);
        insert(stack, healthy, HEALTHY, HEALTHY);
        stack.outbox().execute("VACUUM ANALYZE outbox");
        // By seq, so that the benchmark's own query does not scan the backlog.
        long first = stack.number("SELECT min(seq) FROM outbox WHERE aggregate_type = '" + healthy + "'");
        String waiting = "SELECT count(*) FROM outbox WHERE published_at IS NULL"
                + " AND outbox_shard_of(aggregate_id, 4) IN (0, 1, 2, 3) AND seq >= " + first;
        long begin = System.currentTimeMillis();
        try (RelayProcess relay = start(stack, folder, Map.of("topics.create", "false"))) {
            await().atMost(LONG.multipliedBy(3))
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> stack.number(waiting) == 0);
            relay.stop();
        }
        long end = stack.number(
                "SELECT (extract(epoch FROM max(published_at)) * 1000)::bigint FROM outbox WHERE seq >= " + first);
        try (Topics topics = new Topics(stack.parts().bootstrapServers())) {
            assertThat(topics.idsOf("outbox.event." + healthy)).hasSize(HEALTHY);
        }
        stack.outbox().execute("TRUNCATE outbox");
        return (end - begin) / 1000.0;
    }

    /** Returns events per second. */
    private double drain(RelayStack stack, Path folder) throws Exception {
        String type = "healthy" + runs;
        String rows = "FROM outbox WHERE aggregate_type = '" + type + "'";
        insert(stack, type, EVENTS, 5_000);
        try (RelayProcess relay = start(stack, folder, Map.of())) {
            await().atMost(LONG)
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> stack.number("SELECT count(*) " + rows + " AND published_at IS NULL") == 0);
            relay.stop();
        }
        long millis =
                stack.number("SELECT (extract(epoch FROM max(published_at) - min(published_at)) * 1000)::int " + rows);
        try (Topics topics = new Topics(stack.parts().bootstrapServers())) {
            assertThat(topics.idsOf("outbox.event." + type).size()).isEqualTo(EVENTS);
        }
        stack.outbox().execute("DELETE " + rows);
        stack.outbox().execute("VACUUM outbox");
        return EVENTS * 1000.0 / millis;
    }

    private static void insert(RelayStack stack, String type, int events, int aggregates) throws SQLException {
        stack.outbox().execute("""
                INSERT INTO outbox (id, aggregate_type, aggregate_id, payload)
                SELECT gen_random_uuid(), '%s', n %% %s, to_jsonb(repeat(md5(n::text), 7) || lpad(n::text, 14))
                FROM generate_series(1, %s) AS n""".formatted(type, aggregates, events));
    }

    private RelayProcess start(RelayStack stack, Path folder, Map<String, String> options) throws IOException {
        return RelayProcess.start(
                TestHome.path(),
                folder,
                "relay" + runs++,
                TestStacks.jdbcUrl(stack.parts().postgres()),
                stack.parts().bootstrapServers(),
                options);
    }

    private static void reportWait(String name, List<Double> seconds, List<Double> baseline) {
        System.out.printf(
                Locale.ROOT,
                "%s: %.2f; median %.1f s of %s%n",
                name,
                median(seconds) / median(baseline),
                median(seconds),
                seconds);
    }

    private static void report(String name, List<Double> rates, List<Double> baseline) {
        System.out.printf(
                Locale.ROOT,
                "%s: %.2f; median %,.0f events/s of %s%n",
                name,
                median(rates) / median(baseline),
                median(rates),
                rates.stream().map(Math::round).toList());
    }

    private static double median(List<Double> rates) {
        return rates.stream().sorted().toList().get(rates.size() / 2);
    }
}
