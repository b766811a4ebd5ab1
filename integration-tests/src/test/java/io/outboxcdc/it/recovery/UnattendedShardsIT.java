package io.outboxcdc.it.recovery;

import io.outboxcdc.it.fixture.NumberedLoad;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.ShardedStack;
import io.outboxcdc.stack.LocalStack;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

import static org.awaitility.Awaitility.await;

/** {@code slot recover --watch} covers every shard, and outlasts the loss of Connect and Kafka. */
@Tag("full")
class UnattendedShardsIT extends OperatedPipeline {
    @Test
    void slotsThatWereLostDuringAnOutageAreRecoveredAfterIt(@TempDir Path folder) throws Exception {
        LocalStack stack = pipeline.stack();
        outbox.execute("SELECT pg_drop_replication_slot('outbox'); DROP PUBLICATION outbox; DELETE FROM outbox_slot");
        ShardedStack sharded = new ShardedStack(stack, folder, 2);
        sharded.prepare();
        sharded.deploy(0);
        Outboxctl service =
                Outboxctl.spawn(environment(), "slot", "recover", "--watch", "--interval=1s", "--output=json");
        try (NumberedLoad load = new NumberedLoad(stack.postgres(), "sharded")) {
            service.awaitLine("outbox-2-of-2.*\"streaming\"", SOON);
            load.awaitProgress();

            stack.connectProcess().kill();
            stack.kafkaProcess().kill();
            service.awaitLine("\"retrying\"", SOON);
            await().atMost(SOON)
                    .until(() -> outbox.text("SELECT bool_or(active) FROM pg_replication_slots")
                            .equals("f"));
            outbox.execute("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots");
            load.awaitProgress();
            load.close();
            stack.kafkaProcess().start();
            stack.connectProcess().start();

            service.awaitLine("outbox-1-of-2.*\"recovered\"", SOON.multipliedBy(2));
            service.awaitLine("outbox-2-of-2.*\"recovered\"", SOON);
            load.assertDelivered(topics);
        } finally {
            service.signal("KILL");
        }
    }
}
