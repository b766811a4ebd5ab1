package io.outboxcdc.it.shards;

import com.fasterxml.jackson.databind.JsonNode;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.ShardedStack;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.monitor.SlotMonitor;
import io.outboxcdc.pipeline.model.Shard;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The commands and the monitor on a pipeline with two shards. */
@Tag("full")
@SuppressWarnings("NullAway.Init") // before all tests
class ShardCommandsIT extends OperatedPipeline {

    private static final Shard FIRST = Shard.of("outbox_1_of_2");
    private static final Shard SECOND = Shard.of("outbox_2_of_2");

    private static ShardedStack sharded;

    @BeforeAll
    static void deploy(@TempDir Path folder) throws Exception {
        outbox.execute("SELECT pg_drop_replication_slot('outbox'); DROP PUBLICATION outbox; DELETE FROM outbox_slot");
        sharded = new ShardedStack(pipeline.stack(), folder, 2);
        sharded.prepare();
        sharded.deploy(0);
        outbox.dropAllChecks();
    }

    @Test
    void aLostShardIsRecoveredAloneWhileTheOtherHasABacklog() throws Exception {
        UUID delivered = delivered(row(SECOND, "lost"));
        dropSlot("outbox-2-of-2", SECOND.slot());
        stop("outbox-1-of-2", FIRST.slot());
        UUID pending = outbox.insert(row(FIRST, "lost"));
        UUID lost = outbox.insert(row(SECOND, "lost"));

        assertThat(json(4, "find --grace=1s " + pending).path("status").asText())
                .isEqualTo("pending");
        assertThat(json(3, "find --grace=1s " + lost).path("status").asText()).isEqualTo("lost");
        assertThat(run(4, "verify --grace=1s").output()).contains(FIRST.slot(), SECOND.slot());
        assertThat(run(1, "replay --aggregate-type=lost --yes").errors()).contains(SECOND.slot());
        assertThat(run(1, "slot recover --yes").errors()).contains("outbox-2-of-2");
        assertThat(json(0, "slot recover --connector=outbox-2-of-2 --yes")
                        .path("replayed")
                        .asInt())
                .isOne();

        pipeline.stack().connect().resume("outbox-1-of-2");
        run(0, "verify --grace=2m");
        assertThat(topics.idsOf("outbox.event.lost")).containsExactly(delivered, lost, pending);
    }

    @Test
    void statusAndDoctorCoverEveryShard() throws Exception {
        assertThat(json(0, "status").path("shards")).hasSize(2);
        run(0, "doctor --probe");
        for (Shard shard : FIRST.all()) {
            assertThat(outbox.text("SELECT count(*) FROM outbox WHERE aggregate_type = 'probe' AND " + shard.filter()))
                    .isEqualTo("1");
        }

        stop("outbox-2-of-2", SECOND.slot());
        pipeline.stack().connect().delete("outbox-2-of-2");

        assertThat(json(3, "doctor").findValuesAsText("code")).contains("SHARD_WITHOUT_CONNECTOR");
        assertThat(json(3, "status").path("shards"))
                .extracting(JsonNode::asText)
                .containsExactly("HEALTHY", "FAILING");
        sharded.deploy(0);
    }

    @Test
    void aDeadLetterIsCountedOnceThenRedrivenAndReplayed() throws Exception {
        UUID id = outbox.insert(row(SECOND, "not a topic"));
        try (SlotMonitor monitor = sharded.startMonitor()) {
            await().atMost(SOON).ignoreException(IOException.class).untilAsserted(() -> {
                assertThat(JSON.readTree(TestMonitors.page(monitor.url(), "api/status"))
                                .path("slots")
                                .findValuesAsText("state"))
                        .containsExactly("OK", "OK");
                for (String metric : List.of("total", "unresolved")) {
                    assertThat(TestMonitors.page(monitor.url(), "metrics")
                                    .lines()
                                    .filter(line -> line.startsWith("outbox_slot_dead_letters_" + metric + "{"))
                                    .map(line -> Double.valueOf(line.substring(line.lastIndexOf(' ')))))
                            .containsExactlyInAnyOrder(1.0, 0.0);
                }
            });
        }

        run(0, "deadletters redrive --all --yes --set aggregate_type=fixed");
        run(0, "replay --aggregate-type=fixed --yes");

        run(0, "verify");
        assertThat(topics.idsOf("outbox.event.fixed")).containsExactly(id, id);
    }

    private static OutboxRow row(Shard shard, String type) throws SQLException {
        return OutboxRow.of(type)
                .key(outbox.text(
                        "SELECT min(aggregate_id) FROM (SELECT generate_series(1, 40)::text) AS keys (aggregate_id) WHERE "
                                + shard.filter()));
    }
}
