package io.outboxcdc.it.recovery;

import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.WatchedRecovery;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Recovery of a connector that also captures a heartbeat table, and {@code purchases} while that is published. */
@Tag("full")
class RecoveryOfOtherTablesIT extends WatchedRecovery {
    @BeforeAll
    static void deployWithOtherTables() throws SQLException {
        outbox.execute(
                "CREATE TABLE purchases (id int PRIMARY KEY); CREATE TABLE beats (at timestamptz); GRANT INSERT ON beats TO outbox_cdc;"
                        + " CREATE TABLE uncaptured (id int); ALTER PUBLICATION outbox ADD TABLE beats, uncaptured");
        deploy(Map.of(
                "table.include.list",
                "public.outbox,public.purchases,public.beats",
                "heartbeat.action.query",
                "INSERT INTO public.beats VALUES (now())"));
    }

    @Test
    void skippingChangesOfAnotherTableNeedsConsent() throws Exception {
        OutboxRow row = OutboxRow.of("beside");
        outbox.execute("ALTER PUBLICATION outbox ADD TABLE purchases; INSERT INTO purchases VALUES (1), (2)");
        UUID before = delivered(row);
        stop(NAME, NAME);
        outbox.execute("INSERT INTO purchases VALUES (3), (4)");
        assertThat(run(0, "slot drop outbox").output()).contains("public.purchases", "--accept-loss");
        UUID missing = loseSlotWith(row);

        watch().awaitLine("WAITING.*public.purchases", SOON);
        stopService();
        assertThat(run(1, "slot recover --yes").errors())
                .contains("public.purchases", "--accept-loss")
                .doesNotContain("beats", "uncaptured");
        assertThat(outbox.text("SELECT count(*) FROM pg_replication_slots")).isEqualTo("0");
        assertThat(json(0, "slot recover --yes --accept-loss")
                        .path("possible_losses")
                        .toString())
                .contains("public.purchases");

        assertThat(topics.idsOf("outbox.event.beside")).containsExactly(before, missing);
        assertThat(topics.records("outbox.public.purchases")).hasSize(2);
        outbox.execute("ALTER PUBLICATION outbox DROP TABLE purchases");
    }

    @Test
    void neitherAHeartbeatTableNorAnUndoneStopHoldsUpTheService() throws Exception {
        OutboxRow row = OutboxRow.of("reconciled");
        UUID before = delivered(row);
        UUID missing = loseSlotWith(row);
        // A usable slot is kept, so the rows are reinserted.
        outbox.execute("SELECT pg_create_logical_replication_slot('outbox', 'pgoutput')");
        Outboxctl service;
        UUID during;
        try (Connection writer = pipeline.stack().postgres().connect();
                Statement statement = writer.createStatement()) {
            // Holds the recovery before the replay.
            statement.execute("BEGIN; LOCK outbox IN ROW EXCLUSIVE MODE");
            service = watch();
            await().atMost(SOON)
                    .until(() -> outbox.text("SELECT count(*) FROM pg_locks WHERE mode = 'ShareRowExclusiveLock'")
                            .equals("1"));
            outbox.execute("INSERT INTO beats VALUES (now())");
            pipeline.stack().connect().resume(NAME);
            during = outbox.insert(row);
            await().atMost(SOON)
                    .until(() -> pipeline.stack()
                            .connect()
                            .status(NAME)
                            .orElseThrow()
                            .connector()
                            .name()
                            .equals("RUNNING"));
        }

        service.awaitLine("RECOVERED|RETRYING", SOON);

        assertThat(service.output()).doesNotContain("RETRYING");
        UUID after = delivered(row);
        assertThat(topics.idsOf("outbox.event.reconciled")).containsExactly(before, missing, during, after);
    }
}
