package io.outboxcdc.it.shards;

import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.ShardedStack;
import io.outboxcdc.pipeline.connect.ConnectClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Steps 5 to 7 of docs/how-to/maintain.md#shards leave the new connectors alone, between any two numbers of shards. */
@Tag("full")
class FormerConnectorsIT extends OperatedPipeline {
    @Test
    void fromOneToTwoToFourAndBack(@TempDir Path folder) throws Exception {
        pipeline.deployConnector();
        ConnectClient connect = pipeline.stack().connect();
        List<UUID> expected = new ArrayList<>(List.of(delivered(OutboxRow.of("order"))));
        for (int count : List.of(2, 4, 1)) {
            ShardedStack sharded = new ShardedStack(pipeline.stack(), folder.resolve("to" + count), count);
            List<String> former = List.copyOf(connect.names());
            sharded.prepare();
            sharded.migrate("reshard_1_switch");
            String drained = "SELECT bool_and(confirmed_flush_lsn > '" + outbox.walPosition()
                    + "') FROM pg_replication_slots WHERE active";
            await().atMost(SOON).until(() -> outbox.text(drained).equals("t"));
            sharded.deploy(0);

            assertThat(json(0, "stop --connector=outbox").findValuesAsText("name"))
                    .hasSameElementsAs(former);
            await().atMost(SOON).ignoreExceptions().untilAsserted(() -> sharded.migrate("reshard_2_retire"));
            run(0, "stop --connector=outbox --delete-offset --delete-connector --yes");

            assertThat(connect.names())
                    .hasSameElementsAs(sharded.shards()
                            .map(shard -> shard.connector("outbox"))
                            .toList());
            expected.add(delivered(OutboxRow.of("order")));
        }
        assertThat(topics.idsOf("outbox.event.order")).isEqualTo(expected);
    }
}
