package io.outboxcdc.it.verify;

import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.VerifyRun;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.sql.Connection;
import java.sql.Statement;
import java.util.concurrent.FutureTask;

import static io.outboxcdc.it.fixture.VerifyRun.UNDECIDED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Runs {@code verify} while maintenance detaches partitions. Rows that were not compared must not count as delivered. */
@Tag("full")
class VerifyTakenOffPartitionsIT extends VerifiedPipeline {

    /** A query of the outbox no longer returns their undelivered rows. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "slot outbox has confirmed 0/1, not yet 0/2 | 0/2",
                "it waits for archived_at | FF/0",
            })
    void unreadDetachedPartitionsLeaveTheResultUndecided(String reason, String position) throws Exception {
        insertAndAwait(OutboxRow.of("sealed"));
        outbox.execute(
                "INSERT INTO outbox_partition (partition_name, range_from, range_to, sealed_at, sealed_lsn, kept_because)"
                        + " VALUES ('outbox_unread', now() - interval '3 days', now() - interval '2 days', now(), '"
                        + position
                        + "', 'not dropped: " + reason + "')");
        try {
            assertNotCompared("outbox_unread", verify("--aggregate-type", "sealed"));

            // A row of its range may have committed up to a day after the range's end.
            assertNotCompared("outbox_unread", verify("--aggregate-type", "sealed", "--since", "25h"));
            verify("--aggregate-type", "sealed", "--since", "23h").assertClean();
        } finally {
            outbox.execute("DELETE FROM outbox_partition WHERE partition_name = 'outbox_unread'");
        }
    }

    @Test
    void aPartitionThatIsOffAndNotSealedYetLeavesTheResultUndecided() throws Exception {
        insertAndAwait(OutboxRow.of("leaving"));
        outbox.execute("CREATE TABLE outbox_leaving (LIKE outbox)");
        outbox.execute(
                "INSERT INTO outbox_partition (partition_name, range_from, range_to) VALUES ('outbox_leaving', now() - interval '3 days', now() - interval '2 days')");
        try {
            assertNotCompared("outbox_leaving", verify("--aggregate-type", "leaving"));
        } finally {
            outbox.execute("DELETE FROM outbox_partition WHERE partition_name = 'outbox_leaving'");
        }
    }

    /** A slot that was advanced past the partition's events appears to have confirmed them. */
    @Test
    void aSealedPartitionWithAPendingReplayLeavesTheResultUndecided() throws Exception {
        insertAndAwait(OutboxRow.of("owed"));
        outbox.execute(
                "INSERT INTO outbox_partition (partition_name, range_from, range_to, sealed_at, sealed_lsn, kept_because)"
                        + " VALUES ('outbox_owed', now() - interval '3 days', now() - interval '2 days', now(), '0/2', 'not dropped: it waits for archived_at')");
        try {
            verify("--aggregate-type", "owed").assertClean();
            outbox.execute("UPDATE outbox_slot SET owes_events = true");

            assertNotCompared("outbox_owed", verify("--aggregate-type", "owed"));
        } finally {
            outbox.execute("UPDATE outbox_slot SET owes_events = false");
            outbox.execute("DELETE FROM outbox_partition WHERE partition_name = 'outbox_owed'");
        }
    }

    /** Such a partition still counts as attached, but new queries omit its rows. */
    @Test
    void aPartitionWhoseDetachingWaitsLeavesTheResultUndecided() throws Exception {
        insertAndAwait(OutboxRow.of("pending"));
        outbox.execute("CREATE TABLE ranges (LIKE outbox) PARTITION BY RANGE (created_at)");
        outbox.execute("CREATE TABLE outbox_pending PARTITION OF ranges FOR VALUES FROM (MINVALUE) TO (MAXVALUE)");
        outbox.execute(
                "INSERT INTO outbox_partition (partition_name, range_from, range_to) VALUES ('outbox_pending', now() - interval '3 days', now() - interval '2 days')");
        FutureTask<Void> detaching = new FutureTask<>(() -> {
            outbox.execute("ALTER TABLE ranges DETACH PARTITION outbox_pending CONCURRENTLY");
            return null;
        });
        try (Connection reader = pipeline.stack().postgres().connect();
                Statement statement = reader.createStatement()) {
            verify("--aggregate-type", "pending").assertClean();
            reader.setAutoCommit(false);
            statement.execute("SELECT FROM ranges");
            new Thread(detaching).start();
            await().atMost(SOON)
                    .until(() -> statement
                            .executeQuery("SELECT FROM pg_inherits WHERE inhdetachpending")
                            .next());

            assertNotCompared("outbox_pending", verify("--aggregate-type", "pending"));
        } finally {
            outbox.execute("DELETE FROM outbox_partition WHERE partition_name = 'outbox_pending'");
        }
        detaching.get();
    }

    private static void assertNotCompared(String partition, VerifyRun run) {
        run.result().expect(UNDECIDED);
        assertThat(run.result().output()).contains("Not compared: " + partition + ", which maintenance detached");
    }
}
