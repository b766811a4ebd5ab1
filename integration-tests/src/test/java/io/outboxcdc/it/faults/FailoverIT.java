package io.outboxcdc.it.faults;

import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.it.sql.fixture.BaseBackup;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestServer;
import io.outboxcdc.monitor.SlotMonitor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Kills the primary and follows docs/how-to/recover-and-fail-over.md#fail-over. Kafka must have every acknowledged event, and none that the
 * new primary lacks.
 */
@Tag("faults")
class FailoverIT {

    private static final String PAGE = "docs/how-to/recover-and-fail-over.md#fail-over";

    private static final int NOBODY = 1;

    private static final int SLOT_OF_STANDBY = 0;
    private static final int WAIT_FOR_STANDBY = 1;
    private static final int IS_READY = 2;
    private static final int PROMOTE = 3;

    @TempDir
    private Path folder;

    @Test
    @Tag("ci")
    void aStandbyTakesOverFromTheDefaultSetUp() throws Exception {
        aStandbyTakesOverUnderLoadAndNothingIsLost(PostgresVersion.PG18, Profile.AT_LEAST_ONCE);
    }

    @ParameterizedTest
    @CsvSource({"PG17, EXACTLY_ONCE", "PG17, AT_LEAST_ONCE", "PG18, EXACTLY_ONCE", "PG19, AT_LEAST_ONCE"})
    void aStandbyTakesOverUnderLoadAndNothingIsLost(PostgresVersion version, Profile profile) throws Exception {
        try (TestServer primary = TestServer.start(version, folder.resolve("primary"));
                ServiceAddress address = ServiceAddress.leadingTo(primary.port());
                FaultStack stack = FaultStack.startOn(address.postgres(), profile);
                TestServer standby = standbyOf(primary, primary.port(), version);
                SlotMonitor monitor = TrialMonitor.start(
                        folder, address.postgres(), stack.stack().connectUrl(), "database.shop.user=outbox_monitor");
                Trial trial = stack.trial("failover to a standby, " + version)) {
            waitForStandby(primary);
            awaitReady(standby);

            trial.fault(() -> {
                primary.kill();
                standby.run(statements(PROMOTE));
                address.leadTo(standby.port());
            });

            Outcome outcome = trial.finish();
            assertThat(outcome).matches(Outcome::keepsThePromise);
            assertThat(outcome.taskRestarts()).isZero();
            assertThat(stack.verify(folder).assertClean().count("rows"))
                    .isEqualTo(Long.parseLong(standby.one("SELECT count(*) FROM outbox")));
            await().atMost(SOON)
                    .untilAsserted(
                            () -> assertThat(TrialMonitor.status(monitor)).contains("\"state\":\"OK\""));
        }
    }

    /**
     * Without {@code synchronous_standby_names} a commit may be lost with the old primary, and then its events are as if they
     * had never been, in Kafka too.
     */
    @ParameterizedTest
    @EnumSource
    void noTopicHasAnEventThatTheNewPrimaryDoesNotKnow(Profile profile) throws Exception {
        PostgresVersion version = PostgresVersion.PG18;
        int transactions = 20;
        try (TestServer primary = TestServer.start(version, folder.resolve("primary"));
                ServiceAddress network = ServiceAddress.leadingTo(primary.port());
                FaultStack stack = FaultStack.startOn(primary.address(), profile);
                TestServer standby = standbyOf(primary, network.postgres().port(), version);
                Trial trial = stack.trialWithoutLoad("failover to a standby that was cut off")) {
            waitForStandby(primary);
            primary.run("ALTER SYSTEM SET synchronous_standby_names = ''", "SELECT pg_reload_conf()");
            awaitReady(standby);
            FaultStack.write(primary.address(), trial, transactions);
            await().atMost(SOON).until(() -> trial.outstanding() == 0);

            network.leadTo(NOBODY);
            FaultStack.write(primary.address(), trial, transactions);
            long unknown = trial.outstanding();
            await().during(Duration.ofSeconds(10)).atMost(SOON).until(() -> trial.outstanding() == unknown);

            primary.kill();
            standby.run(statements(PROMOTE));
            Shell.run(deployment(profile, standby), environment(stack, standby));
            FaultStack.write(standby.address(), trial, transactions);

            await().atMost(SOON).until(() -> trial.outstanding() == unknown);
            assertThat(standby.one("SELECT count(*) FROM outbox")).isEqualTo(Long.toString(2 * unknown));
        }
    }

    @ParameterizedTest
    @EnumSource
    void aQuietSlotNeverPassesTheStandbyThatTakesOver(Profile profile) throws Exception {
        try (TestServer primary = TestServer.start(PostgresVersion.PG18, folder.resolve("primary"));
                ServiceAddress network = ServiceAddress.leadingTo(primary.port());
                ServiceAddress address = ServiceAddress.leadingTo(primary.port());
                FaultStack stack = FaultStack.startOn(address.postgres(), profile);
                TestServer standby = standbyOf(primary, network.postgres().port(), PostgresVersion.PG18);
                Trial trial = stack.trialWithoutLoad("failover after a quiet period")) {
            waitForStandby(primary);
            primary.run("ALTER SYSTEM SET synchronous_standby_names = ''", "SELECT pg_reload_conf()");
            awaitReady(standby);
            FaultStack.write(primary.address(), trial, 5);
            stack.awaitQuietOffset();

            network.leadTo(NOBODY);
            OutboxTable outbox = new OutboxTable(primary.address());
            outbox.writeElsewhere();
            String unreplicated = outbox.walPosition();
            await().during(Duration.ofSeconds(5)).atMost(SOON).until(() -> !outbox.slotHasConfirmed(unreplicated));
            primary.kill();
            standby.run(statements(PROMOTE));
            FaultStack.write(standby.address(), trial, 5);
            address.leadTo(standby.port());

            assertThat(trial.finish()).matches(Outcome::hasEachOnceInOrder);
            assertThat(ConnectCalls.offsets(stack.stack().connect(), "outbox").orElseThrow())
                    .doesNotContain("outbox_abandoned");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aKeepaliveBeyondTheForkIsNotReportedAsALoss(Profile profile) throws Exception {
        try (TestServer primary = TestServer.start(PostgresVersion.PG18, folder.resolve("primary"));
                ServiceAddress network = ServiceAddress.leadingTo(primary.port());
                ServiceAddress address = ServiceAddress.leadingTo(primary.port());
                FaultStack stack = FaultStack.startOn(address.postgres(), profile);
                TestServer standby = standbyOf(primary, network.postgres().port(), PostgresVersion.PG18);
                Trial trial = stack.trialWithoutLoad("failover with a keepalive beyond the fork")) {
            awaitReady(standby);
            FaultStack.write(primary.address(), trial, 5);
            OutboxTable outbox = new OutboxTable(primary.address());
            String replayed = "SELECT pg_last_wal_replay_lsn() >= '" + outbox.walPosition() + "'";
            await().atMost(SOON).until(() -> standby.one(replayed).equals("t"));

            network.leadTo(NOBODY);
            outbox.writeElsewhere();
            stack.awaitQuietOffset();
            primary.kill();
            standby.run(statements(PROMOTE));
            FaultStack.write(standby.address(), trial, 5);
            address.leadTo(standby.port());

            assertThat(trial.finish()).matches(Outcome::hasEachOnceInOrder);
            stack.awaitQuietOffset();
            assertThat(ConnectCalls.offsets(stack.stack().connect(), "outbox").orElseThrow())
                    .contains("\"outbox_timeline\":2")
                    .doesNotContain("outbox_abandoned");
        }
    }

    @Test
    void aStandbyWithoutTheSlotTakesOverAfterARecovery() throws Exception {
        PostgresVersion version = PostgresVersion.PG18;
        Profile profile = Profile.EXACTLY_ONCE;
        try (TestServer primary = TestServer.start(version, folder.resolve("primary"));
                FaultStack stack = FaultStack.startOn(primary.address(), profile);
                TestServer standby = standbyOf(primary, primary.port(), version);
                Trial trial = stack.trialWithoutLoad("failover to a standby without the slot")) {
            waitForStandby(primary);
            FaultStack.write(primary.address(), trial, 5);
            await().atMost(SOON).until(() -> trial.outstanding() == 0);
            primary.kill();
            standby.run(statements(PROMOTE));
            standby.run("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots");
            FaultStack.write(standby.address(), trial, 5);

            Map<String, String> environment = environment(stack, standby);
            String deploy = deployment(profile, standby);
            assertThat(Shell.run("! " + deploy, environment)).contains("[SLOT_MISSING]");
            assertThat(Shell.run("! " + deploy + " --accept SLOT_MISSING --accept OFFSET_WITHOUT_SLOT", environment))
                    .contains("is deployed and has failed");
            assertThat(Shell.run("./outboxctl slot recover --yes", environment)).contains("Clean");

            await().atMost(SOON).until(() -> trial.outstanding() == 0);
        }
    }

    @Test
    void preparingAStandbyKeepsTheOthers() throws Exception {
        try (TestServer primary = TestServer.start(PostgresVersion.PG18, folder.resolve("primary"))) {
            primary.run(
                    statements(SLOT_OF_STANDBY)[0],
                    "SELECT pg_create_physical_replication_slot('db3')",
                    "ALTER SYSTEM SET synchronized_standby_slots = 'db3'",
                    "ALTER SYSTEM SET synchronous_standby_names = 'ANY 1 (db3)'",
                    "SELECT pg_reload_conf()");
            await().atMost(SOON)
                    .until(() -> !primary.one("SHOW synchronous_standby_names").isEmpty());

            waitForStandby(primary);

            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(primary.one("SHOW synchronized_standby_slots"))
                            .isEqualTo("db3, db2"));
            assertThat(primary.one("SHOW synchronous_standby_names")).isEqualTo("ANY 1 (db3)");
        }
    }

    private static void waitForStandby(TestServer primary) throws Exception {
        Shell.run(
                "psql -X -v ON_ERROR_STOP=1 -h localhost -U postgres <<'SQL'\n%s\nSQL"
                        .formatted(DocumentedBlocks.of(PAGE, "sql").get(WAIT_FOR_STANDBY)),
                Map.of("PGPORT", Integer.toString(primary.port())));
    }

    /** The page's command, with a connector file that names the new primary. */
    private String deployment(Profile profile, TestServer primary) throws IOException {
        Path file = Files.writeString(
                folder.resolve("connector.json"),
                profile.configuration(
                        Map.of("database.hostname", "localhost", "database.port", Integer.toString(primary.port()))));
        return DocumentedBlocks.of(PAGE, "sh").get(0).strip().replace("connector.json", file.toString());
    }

    private static Map<String, String> environment(FaultStack stack, TestServer primary) {
        return Map.of(
                "JDBC_URL", primary.address().jdbcUrl(),
                "CONNECT_URL", stack.stack().connectUrl().toString(),
                "KAFKA_BOOTSTRAP_SERVERS", stack.stack().bootstrapServers());
    }

    private TestServer standbyOf(TestServer primary, int port, PostgresVersion version) throws Exception {
        primary.run(statements(SLOT_OF_STANDBY));
        Path copy = folder.resolve("standby");
        BaseBackup.take(primary, copy);
        BaseBackup.makeStandby(
                copy,
                DocumentedBlocks.of(PAGE, "ini")
                        .get(0)
                        .replace("host=db1 port=5432", "host=localhost port=" + port)
                        .replace("user=replicator dbname=shop", "user=postgres dbname=postgres"));
        return TestServer.start(version, copy);
    }

    private static void awaitReady(TestServer standby) {
        await().atMost(SOON).until(() -> standby.one(statements(IS_READY)[0]).equals("t"));
    }

    private static String[] statements(int block) {
        return DocumentedBlocks.of(PAGE, "sql").get(block).split(";\\s*");
    }
}
