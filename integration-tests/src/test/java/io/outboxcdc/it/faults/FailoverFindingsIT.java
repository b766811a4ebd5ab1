package io.outboxcdc.it.faults;

import io.outboxcdc.health.read.PostgresReader;
import io.outboxcdc.health.state.Failover;
import io.outboxcdc.health.state.ServerFacts;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.ReservedPorts;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.stack.PostgresAddress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** What {@code doctor} says of real clusters before a failover, with the monitor's login. */
class FailoverFindingsIT {

    private static final String WITHOUT_SLOT = "STANDBY_WITHOUT_SLOT";
    private static final String ASYNCHRONOUS = "REPLICATION_ASYNCHRONOUS";
    private static final String NOT_CHECKED = "FAILOVER_NOT_CHECKED";
    private static final String LEFTOVER = "SLOT_LEFTOVER";
    private static final String DROPS = "PATRONI_DROPS_SLOT";
    private static final String NOT_HELD_BACK = "synchronized_standby_slots";

    @TempDir
    private Path folder;

    @Test
    @Tag("full")
    void eachStepOfPreparingAStandbyRemovesItsWarning() throws Exception {
        try (SynchronizedPair cluster = new SynchronizedPair(folder)) {
            install(cluster);
            expect(cluster, "");
            expect(cluster, "--standby=127.0.0.1:" + ReservedPorts.next(), NOT_CHECKED);

            cluster.addStandby();
            expect(cluster, "", WITHOUT_SLOT, ASYNCHRONOUS);
            expect(cluster, option(cluster.standby()), WITHOUT_SLOT, ASYNCHRONOUS);

            prepareWithoutConnector(cluster);
            expect(cluster, "", NOT_CHECKED, ASYNCHRONOUS);
            set(cluster, "synchronous_standby_names");
            expect(cluster, option(cluster.standby()), NOT_HELD_BACK);
            set(cluster, NOT_HELD_BACK);
            expect(cluster, option(cluster.standby()) + " " + option(cluster.address()));

            cluster.switchOver();
            expect(cluster, option(cluster.standby()), LEFTOVER, ASYNCHRONOUS);
        }
    }

    @Test
    @Tag("faults")
    @RequiresProgram({"patroni", "patronictl", "etcd", "haproxy"})
    void patroniTreatsTheSlotAsPredicted() throws Exception {
        try (PatroniCluster cluster = new PatroniCluster(folder)) {
            cluster.start();
            install(cluster);
            String patroni = " --patroni-url=" + cluster.restUrl();
            expect(cluster, "", WITHOUT_SLOT, ASYNCHRONOUS, NOT_CHECKED);

            cluster.switchOver();
            DatabaseCluster.query(cluster.address(), "SELECT pg_create_logical_replication_slot('outbox', 'pgoutput')");
            String options = option(cluster.standby()) + patroni;
            expect(cluster, options, LEFTOVER, ASYNCHRONOUS);

            DatabaseCluster.query(cluster.standby(), "SELECT pg_drop_replication_slot('outbox')");
            assertThat(readinessProblems(cluster)).isNotEmpty();
            prepareWithoutConnector(cluster);
            expect(cluster, options, ASYNCHRONOUS);
            await().untilAsserted(() -> assertThat(readinessProblems(cluster)).isEmpty());

            cluster.configure("{pause: true, slots: null, ignore_slots: null}");
            await().atMost(DatabaseCluster.SOON)
                    .until(() -> codes(cluster, options).contains(DROPS));
            cluster.configure("pause: null");
            DatabaseCluster.awaitTrue(
                    cluster.address(), "SELECT count(*) = 0 FROM pg_replication_slots WHERE slot_name = 'outbox'");
        }
    }

    /** What the monitor reports with {@code failover.required}. */
    private static List<String> readinessProblems(DatabaseCluster cluster) {
        ExpectedSlot slot = TestMonitors.shippedSlot("shop", true);
        String url = "jdbc:postgresql://127.0.0.1:%d/postgres";
        try (PostgresReader reader = new PostgresReader(TestMonitors.target(
                "shop",
                url.formatted(cluster.address().port()),
                "outbox_monitor",
                List.of(slot),
                List.of(url.formatted(cluster.standby().port()))))) {
            ServerFacts server = reader.read().value().orElseThrow();
            return Failover.problems(slot, Optional.ofNullable(server.slots().get("outbox")), server);
        }
    }

    private static void install(DatabaseCluster cluster) throws SQLException {
        try (Connection connection = cluster.address().connect()) {
            SqlScripts.inFolder(TestHome.path().resolve("sql")).applyTo(connection);
        }
    }

    /** A copy becomes usable only if the original advances. */
    private static void prepareWithoutConnector(DatabaseCluster cluster) throws Exception {
        FutureTask<Boolean> prepared = new FutureTask<>(() -> {
            cluster.prepareStandby();
            return true;
        });
        new Thread(prepared).start();
        await().atMost(DatabaseCluster.SOON).until(() -> {
            DatabaseCluster.query(
                    cluster.address(), "SELECT pg_replication_slot_advance('outbox', pg_current_wal_lsn())");
            return prepared.isDone() && prepared.get();
        });
    }

    private static void set(DatabaseCluster cluster, String setting) throws SQLException {
        try (Connection connection = cluster.address().connect();
                Statement statement = connection.createStatement()) {
            statement.execute("ALTER SYSTEM SET " + setting + " = 'standby'");
            statement.execute("SELECT pg_reload_conf()");
        }
    }

    private static String option(PostgresAddress standby) {
        return "--standby=127.0.0.1:" + standby.port();
    }

    private static void expect(DatabaseCluster cluster, String options, String... codes) {
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(codes(cluster, options)).containsExactlyInAnyOrder(codes));
    }

    private static List<String> codes(DatabaseCluster cluster, String options) {
        String output = FailoverRun.outboxctl(
                cluster,
                Map.of(),
                ("doctor --connector-config " + ConnectorVariant.file("outbox-connector.json") + " " + options)
                        .strip()
                        .split(" ", -1));
        assertThat(output).contains("Warnings: ");
        return Stream.of(WITHOUT_SLOT, ASYNCHRONOUS, NOT_CHECKED, LEFTOVER, DROPS, NOT_HELD_BACK)
                .filter(code -> output.contains("[" + code + "]"))
                .toList();
    }
}
