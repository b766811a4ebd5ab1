package io.outboxcdc.it.delivery;

import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.it.fixture.WatchedPipeline;
import io.outboxcdc.stack.LocalStack;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.replication.PGReplicationStream;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** PostgreSQL decodes every row of a transaction in an unpublished table, and sends nothing meanwhile. */
class LargeTransactionIT {

    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final String TOPIC = "outbox.event.order";
    private static final String CAUSE = "large transaction";
    private static final String WALSENDER = "SELECT active_pid FROM pg_replication_slots WHERE slot_name = 'outbox'";

    /** Suspends the walsender while it decodes, so that a cheap transaction outlasts the default thresholds and the socket timeout. */
    @Test
    @Tag("full")
    void theCauseIsNamedAndNothingRestartsTheTask(@TempDir Path folder) throws Exception {
        try (WatchedPipeline watched = WatchedPipeline.start(folder, Map.of("sample.interval", "1s"));
                Topics topics = new Topics(watched.pipeline().stack())) {
            UUID before = deliverOne(watched, topics);
            String walsender = watched.one(WALSENDER);
            UUID after;
            commitElsewhere(watched, 2_000_000);
            try {
                suspendWhileBusy(watched, walsender);
                after = watched.outbox().insert(OutboxRow.of("order"));
                Outboxctl patient = status(watched, "status", "--wait=1m");
                Outboxctl brief = status(watched, "status", "--wait=1s");

                for (String state : List.of("CATCHING_UP", "STALLED_DOWNSTREAM")) {
                    await().atMost(Duration.ofSeconds(45)).until(watched::state, state::equals);
                    assertThat(watched.cause()).contains(CAUSE);
                }
                // Without --wait, it takes the monitor's verdict.
                for (Outboxctl run : List.of(brief, patient, status(watched, "status"))) {
                    assertThat(run.awaitExit(PATIENCE)).isNotZero();
                    assertThat(run.output()).contains(CAUSE);
                }
            } finally {
                Outboxctl.signal(walsender, "CONT");
            }

            topics.await(TOPIC, after, PATIENCE);
            assertThat(topics.idsOf(TOPIC)).containsExactly(before, after);
            assertThat(watched.told()).doesNotContain("firing OutboxHungClient");
            assertThat(watched.one(WALSENDER)).isEqualTo(walsender);
        }
    }

    /** Both slots decode the same transaction at the same time, with default timeouts and thresholds. */
    @Test
    @Tag("benchmark")
    void printsTheDelayBesideThatOfARawSlot(@TempDir Path folder) throws Exception {
        int rows = Integer.getInteger("transaction.rows", 10_000_000);
        try (WatchedPipeline watched = WatchedPipeline.start(folder, Map.of("sample.interval", "2s"));
                Topics topics = new Topics(watched.pipeline().stack());
                Connection replication = DriverManager.getConnection(
                        watched.pipeline().stack().postgres().jdbcUrl()
                                + "&replication=database&assumeMinServerVersion=14&preferQueryMode=simple")) {
            deliverOne(watched, topics);
            String walsender = watched.one(WALSENDER);
            watched.execute("SELECT pg_create_logical_replication_slot('raw', 'pgoutput')");
            FutureTask<Long> raw = new FutureTask<>(() -> nanosOfFirstInsert(replication));
            new Thread(raw).start();

            commitElsewhere(watched, rows);
            UUID event = watched.outbox().insert(OutboxRow.of("order"));
            long committed = System.nanoTime();
            Outboxctl status = status(watched, "status");
            Map<String, String> states = new LinkedHashMap<>();
            await().atMost(PATIENCE).pollInterval(Duration.ofMillis(250)).until(() -> {
                states.put(watched.state(), watched.cause());
                return topics.idsOf(TOPIC).contains(event);
            });
            double ours = (System.nanoTime() - committed) / 1e9;
            double bare = (raw.get(1, TimeUnit.MINUTES) - committed) / 1e9;

            status.awaitExit(PATIENCE);
            System.out.printf(
                    "%,d rows delay the next event by %.1f s in Kafka and %.1f s on a raw slot: a ratio of %.2f%nStates: %s%nAlerts: %s%n%s%n",
                    rows, ours, bare, ours / bare, states, watched.told(), status.everything());
            assertThat(watched.one(WALSENDER)).isEqualTo(walsender);
            assertThat(states).doesNotContainKeys("HUNG_CLIENT", "INACTIVE");
        }
    }

    private static UUID deliverOne(WatchedPipeline watched, Topics topics) throws SQLException {
        UUID id = watched.outbox().insert(OutboxRow.of("order"));
        topics.await(TOPIC, id, PATIENCE);
        return id;
    }

    private static void commitElsewhere(WatchedPipeline watched, int rows) {
        watched.execute("CREATE TABLE bulk (n int) WITH (autovacuum_enabled = off)");
        watched.execute("INSERT INTO bulk SELECT generate_series(1, " + rows + ")");
    }

    private static void suspendWhileBusy(WatchedPipeline watched, String walsender) {
        String busy = "SELECT coalesce(wait_event LIKE 'ReorderBuffer%', true) FROM pg_stat_activity WHERE pid = "
                + walsender;
        await().pollDelay(Duration.ZERO).until(() -> {
            Outboxctl.signal(walsender, "CONT");
            Outboxctl.signal(walsender, "STOP");
            return watched.one(busy).equals("t");
        });
    }

    private static long nanosOfFirstInsert(Connection replication) throws SQLException {
        PGReplicationStream stream = replication
                .unwrap(PGConnection.class)
                .getReplicationAPI()
                .replicationStream()
                .logical()
                .withSlotName("raw")
                .withSlotOption("proto_version", 1)
                .withSlotOption("publication_names", "outbox")
                .start();
        while (true) {
            if (Objects.requireNonNull(stream.read()).get() == 'I') {
                return System.nanoTime();
            }
        }
    }

    private static Outboxctl status(WatchedPipeline watched, String... arguments) throws Exception {
        LocalStack stack = watched.pipeline().stack();
        return Outboxctl.startWith(TestStacks.environment(stack), arguments);
    }
}
