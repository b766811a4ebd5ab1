package io.outboxcdc.stack;

import org.apache.kafka.clients.admin.FeatureUpdate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.stream.IntStream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** With transaction version 2 and a slow producer thread, an unguarded commit overtakes its offset within a few transactions. */
class CommitRaceIT {

    @Test
    @Tag("ci")
    void theConnectorNeitherHangsNorDuplicates(@TempDir Path folder) throws Exception {
        race(12, folder);
    }

    @Test
    @Tag("full")
    void theConnectorNeitherHangsNorDuplicatesInALongRun(@TempDir Path folder) throws Exception {
        race(40, folder);
    }

    private static void race(int transactions, Path folder) throws Exception {
        try (OutboxPipeline pipeline = OutboxPipeline.startWithoutConnector(
                StackOptions.of(Home.FOLDER), GivenDatabaseConsent.NONE, StartupProgress.SILENT)) {
            LocalStack stack = pipeline.stack();
            Probe probe = new Probe(stack);
            new ExactlyOnceTask(stack.bootstrapServers())
                    .changeTransactionVersion(2, FeatureUpdate.UpgradeType.UPGRADE);
            pipeline.deployConnector();
            SlowSender.startIn(stack.connectProcess().pid(), folder);

            for (int number = 0; number < transactions; number++) {
                deliver(probe, number);
            }
            stack.connect().restart(OutboxPipeline.CONNECTOR, false);
            deliver(probe, transactions);

            assertThat(probe.consume("outbox.event.known", transactions + 1))
                    .isEqualTo(IntStream.rangeClosed(0, transactions)
                            .mapToObj(Integer::toString)
                            .toList());
        }
    }

    /** One transaction that writes to a known topic and a new one. */
    private static void deliver(Probe probe, int number) throws SQLException {
        String position = probe.query("""
                INSERT INTO outbox (id, aggregate_type, aggregate_id, event_type, payload)
                SELECT gen_random_uuid(), type, '1', 'Happened', '%1$d' FROM unnest(ARRAY['known', 'new%1$d']) type
                RETURNING pg_current_wal_insert_lsn()""".formatted(number));
        await("transaction " + number).atMost(Duration.ofMinutes(1)).until(() -> {
            probe.stack()
                    .connect()
                    .status(OutboxPipeline.CONNECTOR)
                    .orElseThrow()
                    .throwIfFailed();
            return probe.query("SELECT confirmed_flush_lsn > '" + position + "' FROM pg_replication_slots")
                    .equals("t");
        });
    }
}
