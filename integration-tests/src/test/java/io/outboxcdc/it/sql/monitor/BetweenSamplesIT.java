package io.outboxcdc.it.sql.monitor;

import io.outboxcdc.health.read.DatabaseTarget;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.Sampler;
import io.outboxcdc.health.sample.Sources;
import io.outboxcdc.health.state.Mismatch.Skipped;
import io.outboxcdc.health.state.ServerFacts;
import io.outboxcdc.health.state.SlotFacts;
import io.outboxcdc.health.state.Thresholds;
import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.sql.fixture.BaseBackup;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.it.sql.fixture.TestServer;
import io.outboxcdc.pipeline.connect.offset.Gap;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * With only {@code pg_monitor}, the monitor distinguishes a restart between two samples from a lagging failover, a
 * restore or a replaced slot.
 */
@Tag("full")
class BetweenSamplesIT {

    private static final String READ = "SELECT count(*) FROM pg_logical_slot_get_binary_changes('outbox', NULL, NULL,"
            + " 'proto_version', '1', 'publication_names', 'outbox')";

    @TempDir
    private Path folder;

    @ParameterizedTest
    @MethodSource("io.outboxcdc.it.sql.fixture.PostgresVersion#available")
    void aStandbyThatLacksTheConnectorsWalIsDistinguishedFromACurrentOne(PostgresVersion version) throws Exception {
        assertThat(afterPromotion(version, "behind", true))
                .hasValueSatisfying(skipped -> assertThat(skipped.bytes()).isPositive());
        assertThat(afterPromotion(version, "complete", false)).isEmpty();
    }

    /** The copy has no new timeline, and has written past the old end of the WAL before anybody looks. */
    @ParameterizedTest
    @MethodSource("io.outboxcdc.it.sql.fixture.PostgresVersion#available")
    void aRestoredDiskIsDistinguishedFromARestart(PostgresVersion version) throws Exception {
        Path data = folder.resolve("data");
        Path copy = folder.resolve("copy");
        try (TestServer server = TestServer.start(version, data)) {
            apply(server);
        }
        Shell.run("cp -a '%s' '%s'".formatted(data, copy), Map.of());
        Sampler.Saved before;
        try (TestServer server = TestServer.start(version, data)) {
            writeAndConfirm(server);
            before = whileWatched(server, Optional.empty(), sampler -> {
                sampler.sample();
                return sampler.save();
            });
            server.kill();
        }

        assertThat(skippedAfter(version, data, before)).isEmpty();
        assertThat(skippedAfter(version, copy, before))
                .hasValueSatisfying(skipped -> assertThat(skipped.bytes()).isPositive());
    }

    private static Optional<Skipped> skippedAfter(PostgresVersion version, Path data, Sampler.Saved before)
            throws Exception {
        try (TestServer server = TestServer.start(version, data)) {
            writeAndConfirm(server);
            writeAndConfirm(server);
            return whileWatched(server, Optional.of(before), sampler -> skipped(sampler.sample()));
        }
    }

    /** A script that resets a connector drops the slot, and the connector makes it anew two seconds later. */
    @ParameterizedTest
    @MethodSource("io.outboxcdc.it.sql.fixture.PostgresVersion#available")
    void aSlotThatWasReplacedLeavesAGap(PostgresVersion version) throws Exception {
        try (TestServer server = TestServer.start(version, folder.resolve("slot"))) {
            apply(server);
            server.run("SELECT pg_logical_emit_message(true, 'x', '')", READ);
            Optional<Gap> gap = whileWatched(server, Optional.empty(), sampler -> {
                // Up to PostgreSQL 14 the server tells its counts half a second late.
                await().atMost(Duration.ofMinutes(1)).until(() -> decoded(sampler.sample()) > 0);
                server.run(
                        "SELECT pg_logical_emit_message(true, 'x', repeat('x', 1000))",
                        "SELECT pg_drop_replication_slot('outbox')",
                        "SELECT pg_create_logical_replication_slot('outbox', 'pgoutput')");
                return await().pollDelay(Duration.ofSeconds(1))
                        .atMost(Duration.ofMinutes(1))
                        .until(() -> gap(sampler.sample()), Optional::isPresent);
            });

            assertThat(gap).hasValueSatisfying(found -> {
                assertThat(found.madeAnew()).isTrue();
                assertThat(found.bytes()).isPositive();
            });
        }
    }

    private static long decoded(HealthSample healthSample) {
        return healthSample
                .slots()
                .get(0)
                .observation()
                .slot()
                .flatMap(SlotFacts::decoding)
                .map(decoding -> decoding.identity().transactions())
                .orElse(0L);
    }

    private static Optional<Gap> gap(HealthSample healthSample) {
        return healthSample.slots().get(0).observation().mismatch().gap();
    }

    private static void apply(TestServer server) throws Exception {
        try (Connection connection = server.connect()) {
            SqlScripts.inFolder(TestDatabase.SCRIPTS).applyTo(connection);
        }
    }

    /** What is skipped after the standby has taken over, has written more than was lost, and its reader has gone on. */
    private Optional<Skipped> afterPromotion(PostgresVersion version, String name, boolean goesOnAlone)
            throws Exception {
        Path data = folder.resolve(name);
        try (TestServer first = TestServer.start(version, data)) {
            apply(first);
            writeAndConfirm(first);
        }
        Path copy = folder.resolve(name + "-standby");
        Shell.run("cp -a '%s' '%s'".formatted(data, copy), Map.of());
        BaseBackup.makeStandby(copy, "");
        try (TestServer standby = TestServer.start(version, copy)) {
            Sampler.Saved before;
            try (TestServer primary = TestServer.start(version, data)) {
                if (goesOnAlone) {
                    writeAndConfirm(primary);
                }
                before = whileWatched(primary, Optional.empty(), sampler -> {
                    assertThat(timeline(sampler.sample())).contains(1);
                    return sampler.save();
                });
                primary.kill();
            }
            standby.run("SELECT pg_promote()");
            return whileWatched(standby, Optional.of(before), sampler -> {
                HealthSample promoted = await().atMost(Duration.ofMinutes(3))
                        .until(
                                sampler::sample,
                                healthSample -> timeline(healthSample).equals(Optional.of(2)));
                writeAndConfirm(standby);
                writeAndConfirm(standby);

                Optional<Skipped> found = skipped(promoted);
                assertThat(skipped(sampler.sample())).isEqualTo(found);
                return found;
            });
        }
    }

    @FunctionalInterface
    private interface Watch<T> {
        T by(Sampler sampler) throws SQLException;
    }

    /** By a monitor that goes on where a former one ended, as one that was led to the new primary. */
    private static <T> T whileWatched(TestServer server, Optional<Sampler.Saved> former, Watch<T> watch)
            throws SQLException {
        List<DatabaseTarget> databases = List.of(target(server));
        try (Sources sources = new Sources(databases, List.of())) {
            Sampler sampler =
                    new Sampler(Clock.systemUTC(), sources, databases, Thresholds.USUAL, Duration.ofSeconds(1));
            former.ifPresent(sampler::restore);
            return watch.by(sampler);
        }
    }

    private static Optional<Integer> timeline(HealthSample healthSample) {
        return healthSample.databases().get(0).reading().value().map(ServerFacts::timeline);
    }

    private static Optional<Skipped> skipped(HealthSample healthSample) {
        return healthSample.slots().get(0).observation().mismatch().skipped();
    }

    private static void writeAndConfirm(TestServer server) throws SQLException {
        server.run(
                "SELECT pg_logical_emit_message(true, 'x', repeat('x', 100000))",
                "SELECT pg_replication_slot_advance('outbox', pg_current_wal_lsn())");
    }

    private static DatabaseTarget target(TestServer server) {
        return TestMonitors.target(
                "test",
                "jdbc:postgresql://localhost:" + server.port() + "/postgres",
                "outbox_monitor",
                List.of(TestMonitors.shippedSlot("test", false)),
                List.of());
    }
}
