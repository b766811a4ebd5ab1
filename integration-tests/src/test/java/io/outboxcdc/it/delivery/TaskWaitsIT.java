package io.outboxcdc.it.delivery;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.ConvertedOutbox;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.StackReset;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.sql.fixture.BaseBackup;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestServer;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.FutureTask;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The task waits out an outage of any length, and fails with a code where waiting cannot help. */
@Tag("full")
class TaskWaitsIT extends OperatedPipeline {
    @TempDir
    Path folder;

    @AfterEach
    void removeConnectors() {
        StackReset.removeConnectors(pipeline.stack().connect());
    }

    @Test
    void deliveryResumesAfterConnectionsWereRefusedForOverAMinute() throws Exception {
        DatabaseOutageIT.deploy();

        DatabaseOutageIT.refuseConnections("long", Duration.ofSeconds(65));
    }

    @Test
    void aStandbyFailsATaskThatHoldsOrHasLostItsSlot() throws Exception {
        try (TestServer primary = TestServer.start(PostgresVersion.PG18, folder.resolve("primary"))) {
            try (Connection connection = primary.connect()) {
                SqlScripts.inFolder(TestHome.path().resolve("sql"))
                        .only(
                                "10_roles.sql",
                                "15_event_rules.sql",
                                "20_outbox.sql",
                                "25_upkeep.sql",
                                "30_publication.sql",
                                "55_holds.sql")
                        .applyTo(connection);
            }
            BaseBackup.take(primary, folder.resolve("standby"));
            BaseBackup.makeStandby(
                    folder.resolve("standby"),
                    "hot_standby_feedback = on\nprimary_conninfo = 'host=localhost user=postgres port=" + primary.port()
                            + "'\n");
            try (TestServer standby = TestServer.start(PostgresVersion.PG18, folder.resolve("standby"))) {
                createSlot(primary, standby);
                ConnectorVariant reader = ConnectorVariant.named("outbox")
                        .with("topic.prefix", "standby")
                        .with("database.hostname", "localhost")
                        .with("database.port", String.valueOf(standby.port()))
                        .with("database.dbname", "postgres")
                        .with("database.user", "postgres")
                        .with("slot.failover", "false")
                        .with("server.wait.timeout.ms", "3000");
                ConnectClient connect = pipeline.stack().connect();

                connect.put(
                        "holding",
                        reader.with(ConnectorVariant.ROUTER + "on.invalid.event", "hold")
                                .json());
                assertThat(failure("holding")).contains("SERVER_READ_ONLY:");

                connect.put("plain", reader.json());
                topics.await(
                        "outbox.event.standby",
                        new OutboxTable(primary.address()).insert(OutboxRow.of("standby")),
                        SOON);
                connect.stop("plain");
                await().atMost(SOON)
                        .ignoreExceptions()
                        .untilAsserted(() -> standby.run("SELECT pg_drop_replication_slot('outbox')"));
                connect.resume("plain");
                assertThat(failure("plain")).contains("SERVER_READ_ONLY:");

                primary.run("SELECT pg_create_logical_replication_slot('outbox', 'pgoutput')");
                UUID waiting = new OutboxTable(primary.address()).insert(OutboxRow.of("primary"));
                connect.put(
                        "holding",
                        reader.with(ConnectorVariant.ROUTER + "on.invalid.event", "hold")
                                .with("database.port", String.valueOf(primary.port()))
                                .json());
                topics.await("outbox.event.primary", waiting, SOON);
            }
        }
    }

    @Test
    void aLoginThatIsRefusedAtAReconnectIsRetriedUntilTheLimit() throws Exception {
        ConvertedOutbox locked =
                new ConvertedOutbox(pipeline.stack(), topics, "locked").start("jsonb", "server.wait.timeout.ms=3000");
        locked.await(locked.events(), locked.insert("a", "1"));
        outbox.execute("ALTER ROLE outbox_cdc NOLOGIN");
        try {
            outbox.execute("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'outbox_cdc'");

            assertThat(locked.awaitFailure()).contains("LOGIN_REFUSED:");
        } finally {
            outbox.execute("ALTER ROLE outbox_cdc LOGIN");
        }
        UUID waiting = locked.insert("a", "2");
        connect().restart("locked", false);
        topics.await(locked.events(), waiting, SOON);
        assertThat(topics.idsOf(locked.events())).hasSize(2);
    }

    /** A standby's new slot waits for the primary to log its running transactions. */
    private static void createSlot(TestServer primary, TestServer standby) throws Exception {
        FutureTask<String> creation =
                new FutureTask<>(() -> standby.one("SELECT pg_create_logical_replication_slot('outbox', 'pgoutput')"));
        new Thread(creation).start();
        await().atMost(SOON).until(() -> {
            primary.run("SELECT pg_log_standby_snapshot()");
            return creation.isDone();
        });
        creation.get();
    }

    private static String failure(String connector) {
        return new ConvertedOutbox(pipeline.stack(), topics, connector).awaitFailure();
    }
}
