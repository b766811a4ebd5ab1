package io.outboxcdc.it.shards;

import io.outboxcdc.it.fixture.BackgroundAudit;
import io.outboxcdc.it.fixture.NumberedLoad;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.ShardedStack;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.StackSize;
import io.outboxcdc.stack.StackWorker;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;

import static io.outboxcdc.it.fixture.ShardedStack.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The procedure of docs/how-to/maintain.md#shards on two workers, followed by the loss of one, while applications keep writing. */
@Tag("full")
class ScaleOutIT {

    @Test
    void fromOneSlotToFourAndThroughAWorkerKillNothingIsLostDuplicatedOrReordered(@TempDir Path folder)
            throws Exception {
        try (OutboxPipeline pipeline =
                        TestStacks.startWithoutConnector(TestHome.options().withSize(new StackSize(1, 2)));
                Topics topics = new Topics(pipeline.stack().bootstrapServers())) {
            TestStacks.deployConnector(pipeline);
            ShardedStack sharded = new ShardedStack(pipeline.stack(), folder, 4);
            try (NumberedLoad load = new NumberedLoad(pipeline.stack().postgres(), "scaled");
                    BackgroundAudit audit = new BackgroundAudit(
                            pipeline.stack(), pipeline.stack().postgres())) {
                load.awaitProgress();
                reshard(sharded, load);
                killAWorker(sharded);
                load.awaitProgress();

                load.assertDelivered(topics);
                audit.assertNoAlarm();
            }
            sharded.run(0, "verify");
            OutboxTable outbox = new OutboxTable(pipeline.stack().postgres());
            outbox.execute("CALL outbox_maintain()");
            assertThat(outbox.text("SELECT count(*) FROM outbox_slot WHERE NOT owes_events"))
                    .isEqualTo("4");
        }
    }

    private static void reshard(ShardedStack sharded, NumberedLoad load) throws Exception {
        ConnectClient connect = sharded.stack().connect();
        OutboxTable outbox = new OutboxTable(sharded.stack().postgres());
        sharded.prepare();
        // A backlog in the former slot, which an early start would overtake.
        connect.stop("outbox");
        await().atMost(SOON).until(outbox::slotIsFree);
        load.awaitProgress();
        sharded.migrate("reshard_1_switch");
        String switched = outbox.walPosition();
        assertThat(sharded.deploy(1).errors()).contains("[SHARD_CUTOVER_PENDING] slot outbox ");
        assertThat(connect.names()).containsExactly("outbox");

        connect.resume("outbox");
        await().atMost(SOON).until(() -> outbox.slotHasConfirmed(switched));
        sharded.deploy(0);
        connect.delete("outbox");
        await().atMost(SOON).until(outbox::slotIsFree);
        sharded.migrate("reshard_2_retire");
    }

    private static void killAWorker(ShardedStack sharded) throws Exception {
        List<StackWorker> workers = sharded.stack().workers();
        OutboxTable outbox = new OutboxTable(sharded.stack().postgres());
        await().atMost(SOON)
                .until(() -> workers.stream()
                        .allMatch(worker -> sharded.shards()
                                .flatMap(shard -> worker.rest().status(shard.connector("outbox")).stream())
                                .anyMatch(worker::runsTaskOf)));
        awaitAllShards(outbox);

        workers.get(1).process().kill();

        awaitAllShards(outbox);
    }

    private static void awaitAllShards(OutboxTable outbox) throws SQLException {
        String query =
                "SELECT count(*) FROM pg_replication_slots WHERE confirmed_flush_lsn > '" + outbox.walPosition() + "'";
        await().atMost(SOON).until(() -> outbox.text(query).equals("4"));
    }
}
