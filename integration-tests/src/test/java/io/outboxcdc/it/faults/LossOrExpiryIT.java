package io.outboxcdc.it.faults;

import io.outboxcdc.it.fixture.ExpiredRecords;
import io.outboxcdc.it.fixture.RepairPipeline;
import io.outboxcdc.it.fixture.RepairPipeline.Layout;
import io.outboxcdc.it.fixture.StackWithoutCommitTimes;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.stack.LocalStack;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Without the audit, Kafka loses the end of a topic while no task runs. The rest of the topic has expired. */
@Tag("full")
class LossOrExpiryIT {
    private static final String WRITE =
            "INSERT INTO outbox (id, aggregate_type, aggregate_id, payload) SELECT gen_random_uuid(), 'order', n, '{}' FROM generate_series(1, 10) n";

    @Test
    void aLossIsNotTakenForAnExpiry(@TempDir Path folder) throws Exception {
        try (StackWithoutCommitTimes servers = StackWithoutCommitTimes.start(TestHome.options(), folder);
                RepairPipeline shipped = new RepairPipeline(servers.stack(), "shipped", Layout.SHIPPED, Map.of());
                RepairPipeline own = new RepairPipeline(servers.stack(), "own", Layout.OWN_TABLE, Map.of());
                RepairPipeline resumed = new RepairPipeline(servers.stack(), "resumed", Layout.OWN_TABLE, Map.of());
                Topics topics = new Topics(servers.stack().bootstrapServers())) {
            LocalStack stack = servers.stack();
            List<RepairPipeline> all = List.of(shipped, own, resumed);
            deliver(all);
            BrokerDisk.backUp(stack);
            deliver(all);
            all.forEach(each -> each.stop(each.shards.get(0)));
            BrokerDisk.restoreTopic(stack, "*.event.order");
            shipped.execute("SELECT pg_drop_replication_slot('shipped')");
            own.execute("SELECT pg_drop_replication_slot('own')");

            for (RepairPipeline each : all) {
                ExpiredRecords.purge(stack, each.name + ".event.order");
                if (each.equals(resumed)) {
                    stack.connect().resume(each.name);
                    await().atMost(RepairPipeline.SOON)
                            .untilAsserted(() -> assertThat(
                                            stack.connect().status(each.name).toString())
                                    .contains("FAILED", "OFFSET_GAP", "[reason=KAFKA_LOST]"));
                }
                assertThat(each.run("slot recover --accept-loss").expect(1).text())
                        .contains("--removed-records");
                each.run("slot recover --accept-loss --removed-records=replay --accept-reordering")
                        .expect(0);

                assertThat(topics.idsOf(each.name + ".event.order")).hasSize(20).doesNotHaveDuplicates();
            }
        }
    }

    private static void deliver(List<RepairPipeline> pipelines) throws SQLException {
        for (RepairPipeline each : pipelines) {
            each.execute("SELECT pg_current_xact_id()");
            each.awaitConfirmed(each.shards.get(0));
            each.execute(WRITE);
        }
        for (RepairPipeline each : pipelines) {
            ExpiredRecords.awaitPassed(each.stack, each.address, each.name, "true");
        }
    }
}
