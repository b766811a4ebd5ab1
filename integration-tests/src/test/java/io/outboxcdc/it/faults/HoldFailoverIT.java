package io.outboxcdc.it.faults;

import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.stack.OutboxPipeline;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The standby has an event, but not the connector's later note that it is held. The stored offset is past that event. */
@Tag("faults")
class HoldFailoverIT {

    private static final String WRITE =
            "INSERT INTO outbox (aggregate_type, aggregate_id, payload, headers) VALUES ('order', 'held', '{\"version\": %s}', '%s')";

    @Test
    void aHoldThatAFailoverLostIsRecoveredInOrder(@TempDir Path folder) throws Exception {
        try (SynchronizedPair cluster = new SynchronizedPair(folder);
                FailoverRun run = new FailoverRun(cluster, Profile.EXACTLY_ONCE, folder)) {
            FaultStack stack = run.stack();
            ConnectClient connect = stack.stack().connect();
            new OutboxTable(cluster.address()).dropAllChecks();
            cluster.prepareStandby();
            stack.execute(WRITE.formatted(1, "[]"));
            stack.execute(WRITE.formatted(2, "{}"));
            run.deliver(1);
            connect.stop(OutboxPipeline.CONNECTOR);
            stack.awaitNoReader();
            stack.execute(WRITE.formatted(3, "{}"));
            DatabaseCluster.awaitTrue(cluster.standby(), "SELECT count(*) = 4 FROM outbox");
            cluster.freezeReplication();
            connect.resume(OutboxPipeline.CONNECTOR);
            run.deliver(1);

            cluster.failOver();
            stack.execute(WRITE.formatted(4, "{}"));
            await().atMost(DatabaseCluster.SOON)
                    .until(() ->
                            connect.status(OutboxPipeline.CONNECTOR).toString().contains("OFFSET_GAP:"));
            String owner = "--jdbc-url=" + cluster.address().jdbcUrl();
            assertThat(run.outboxctl("slot", "recover", "--yes", owner)).doesNotContain("outboxctl:");
            assertThat(run.outboxctl("deadletters", "redrive", "--all", "--yes", "--set-null=headers", owner))
                    .doesNotContain("outboxctl:");

            DatabaseCluster.awaitTrue(cluster.address(), "SELECT count(*) = 0 FROM outbox_held");
            assertThat(run.assertEveryRowArrivedInOrder())
                    .as("events that the database lost")
                    .hasSize(1);
        }
    }
}
