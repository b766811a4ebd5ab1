package io.outboxcdc.it.recovery;

import io.outboxcdc.it.fixture.BatchJobs;
import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.RepairPipeline.Layout;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.pipeline.postgres.Sql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.sql.Connection;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** Cleanup jobs, timeouts and restarts neither stall a recovery list nor falsify its report. */
@Tag("full")
class ListDisturbancesIT extends OperatedPipeline {

    private static final Map<String, String> ROWS_KEPT = Map.of("recovery.rows.kept", "true");

    /** Deletes the last 300 rows in the transaction that completes the list. */
    private static final String CLEANUP = """
            CREATE FUNCTION cleanup() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
                DELETE FROM outbox WHERE id IN (SELECT id FROM outbox ORDER BY seq DESC LIMIT 300);
                RETURN NULL;
            END $$;
            CREATE TRIGGER cleanup AFTER UPDATE ON outbox_recovery EXECUTE FUNCTION cleanup()""";

    /** A full batch takes several times the socket timeout, and even the first row exceeds the server's timeouts. */
    private static final String SLOW_DISK = """
            ALTER FUNCTION outbox_recovery_rows RENAME TO fast_rows;
            CREATE FUNCTION outbox_cdc.outbox_recovery_rows(uuid, bigint, int, bigint) RETURNS TABLE (target int, xact bigint, commit_micros bigint, fields text[])
            LANGUAGE sql AS 'SELECT pg_sleep($3 * 0.01 + CASE $2 WHEN 0 THEN 2.5 ELSE 0 END); SELECT * FROM outbox_cdc.fast_rows($1, $2, $3, $4)';
            ALTER ROLE outbox_cdc IN DATABASE slow SET statement_timeout = '2s'""";

    @Test
    void rowsDeletedFromAListAreReportedAsLost() throws Exception {
        try (Outage outage = new Outage(pipeline.stack(), "cleaned", Layout.OWN_TABLE, ROWS_KEPT)) {
            outage.interruptAt("Recreating");
            outage.database.execute(CLEANUP);

            CommandResult result = outage.pipeline.run("slot recover").expect(3);

            assertThat(topics.idsOf("cleaned.event.order")).hasSize(Outage.DELIVERED + 200);
            assertThat(result.number("/replayed")).isEqualTo(200);
            assertThat(result.number("/lost")).isEqualTo(300);
            assertThat(result.text()).contains("Pause", "[LISTED_ROWS_GONE]").doesNotContain("Clean");

            outage.pipeline.reconfigure(Map.of());
            Outboxctl service = watch(outage);
            try {
                service.awaitLine(" INCOMPLETE .*200 of 500.*300 rows", SOON);
            } finally {
                service.kill();
            }
        }
    }

    @Test
    void rowsDeletedAfterTheirDeliveryAreNoLoss() throws Exception {
        try (Outage outage = new Outage(pipeline.stack(), "tidied", Layout.OWN_TABLE, ROWS_KEPT)) {
            outage.recoverUpToGate();
            outage.database.execute("DELETE FROM outbox WHERE seq <= 100");
            stop("tidied", "tidied");
            outage.openGate();

            assertThat(outage.pipeline.run("slot recover").expect(0).number("/replayed"))
                    .isEqualTo(Outage.BACKLOG);
            outage.events.assertAllArriveOnce();
        }
    }

    @Test
    void aListIsPublishedDespiteTimeouts() throws Exception {
        try (Outage outage =
                new Outage(pipeline.stack(), "slow", Layout.SHIPPED, Map.of("driver.socketTimeout", "8"))) {
            outage.interruptAt("Resuming");
            outage.database.execute(SLOW_DISK);

            outage.connect.resume("slow");

            outage.events.assertAllArriveOnce();
        }
    }

    @Test
    void subtransactionsInAnotherDatabaseDoNotPreventAList() throws Exception {
        try (BatchJobs _ = new BatchJobs(pipeline.stack().postgres());
                Outage outage = new Outage(pipeline.stack(), "busy", Layout.PARTITIONED, Map.of())) {
            outage.events.keepWriting(500);

            assertThat(outage.recover()).isEqualTo("list");

            outage.events.assertAllArriveOnce();
        }
    }

    @Test
    void aRoleThatMayDeleteButHasNotNeedsNoConsent() throws Exception {
        try (Outage outage = new Outage(pipeline.stack(), "purged", Layout.SHIPPED, Map.of())) {
            outage.database.execute("GRANT DELETE, TRUNCATE ON outbox TO outbox_writer");

            assertThat(outage.recover()).isEqualTo("list");
        }
    }

    @Test
    void theServiceCompletesItsInterruptedRecoveryOfAnOwnTable() throws Exception {
        try (Outage outage = new Outage(pipeline.stack(), "kept", Layout.OWN_TABLE, ROWS_KEPT)) {
            outage.connect.resume("kept");
            outage.awaitFailure("SLOT_");
            Outboxctl first = watch(outage);
            try (Connection open = outage.pipeline.address.connect()) {
                Sql.execute(open, "BEGIN; SELECT pg_current_xact_id()");
                first.awaitLine("Waiting for open transactions", SOON);
                first.signal("STOP");
            } finally {
                first.kill();
            }

            Outboxctl second = watch(outage);
            try {
                second.awaitLine(" RECOVERED .*500 events", SOON);
                outage.events.assertAllArriveOnce();
                stop("kept", "kept");
                second.awaitLine(" WAITING .*operator", SOON);
            } finally {
                second.kill();
            }
        }
    }

    private static Outboxctl watch(Outage outage) throws IOException {
        return Outboxctl.spawn(
                TestStacks.environment(pipeline.stack(), outage.pipeline.address.jdbcUrl()),
                "slot",
                "recover",
                "--watch",
                "--interval=500ms",
                "--connector=" + outage.pipeline.name);
    }
}
