package io.outboxcdc.it.compat;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.ReleasedBuild;
import io.outboxcdc.it.fixture.RepairPipeline;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.SequencedEvents;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.sql.internal.task.OffsetKey;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Earlier plugins and Debezium's class resume exactly at a keepalive's offset, and the current plugin resumes after them. */
@Tag("full")
@RequiresProgram({"git", "tar", "mvn"})
class QuietDowngradeIT {

    @Test
    void goingBackAndForthLosesAndDuplicatesNothing(@TempDir Path plugins) throws Exception {
        goBackAndForth(ReleasedBuild.V0_6_0, RepairPipeline.Layout.SHIPPED, ConnectorVariant.HEARTBEAT_QUERY, plugins);
    }

    @Test
    void anOffsetThatNamesItsEntryByNumberCanGoBackToo(@TempDir Path plugins) throws Exception {
        goBackAndForth(ReleasedBuild.V0_8_0, RepairPipeline.Layout.OWN_TABLE, Map.of(), plugins);
    }

    @Test
    void anOffsetThatOmitsIdlePartitionsCanGoBackToo(@TempDir Path plugins) throws Exception {
        goBackAndForth(ReleasedBuild.V0_7_0, RepairPipeline.Layout.OWN_TABLE, Map.of(), plugins);
    }

    private static void goBackAndForth(
            ReleasedBuild earlier, RepairPipeline.Layout layout, Map<String, String> settings, Path plugins)
            throws Exception {
        Path release = earlier.home();
        ReleasedBuild.installPlugin(TestHome.path(), plugins);
        try (OutboxPipeline pipeline = TestStacks.startWithoutConnector(
                        TestHome.options().withWorkerSettings(Map.of("plugin.path", plugins.toString())));
                RepairPipeline own = new RepairPipeline(pipeline.stack(), "quiet", layout, Map.of());
                SequencedEvents events =
                        new SequencedEvents(pipeline.stack(), own.address, "quiet.event.order", 10, 100)) {
            LocalStack stack = pipeline.stack();
            events.write(20);
            if (layout == RepairPipeline.Layout.OWN_TABLE) {
                TestKafka.of(stack).createTopics(List.of(new NewTopic("quiet.event.wide", 80, (short) 1)));
            }
            awaitQuietOffset(own);

            for (Path build : List.of(release, TestHome.path())) {
                stack.connectProcess().stop();
                events.write(20);
                ReleasedBuild.installPlugin(build, plugins);
                stack.connectProcess().start();
                events.awaitArrived(events.written(), SOON);
                own.reconfigure(settings);
                own.awaitConfirmed(own.shards.get(0));
            }

            own.reconfigure(Map.of());
            awaitQuietOffset(own);
            own.stop(own.shards.get(0));
            events.write(20);
            own.deploy(
                    own.shards.get(0), Map.of("connector.class", "io.debezium.connector.postgresql.PostgresConnector"));
            stack.connect().resume("quiet");

            events.awaitArrived(events.written(), SOON);
            events.assertAllArriveOnce();
            own.stop(own.shards.get(0));
            stack.connect().deleteOffsets("quiet");
            assertThat(stack.connect().offsets("quiet")).isEmpty();
        }
    }

    private static void awaitQuietOffset(RepairPipeline own) throws SQLException {
        if (own.layout == RepairPipeline.Layout.OWN_TABLE) {
            // Each time, because the offsets of 0.7.0 drop the partitions that only the second entry lists.
            own.execute(
                    "INSERT INTO outbox SELECT gen_random_uuid(), 'wide', n, 'Created', '{}' FROM generate_series(1, 500) n");
        }
        own.execute("SELECT pg_current_xact_id()");
        own.awaitConfirmed(own.shards.get(0));
        await().atMost(SOON).untilAsserted(() -> {
            String stored = own.stack.connect().offsets("quiet").orElseThrow();
            assertThat(stored).contains(OffsetKey.QUIET_SINCE.key);
            assertThat(stored.contains("\"outbox_acks\":\"+")).isEqualTo(own.layout == RepairPipeline.Layout.OWN_TABLE);
        });
    }
}
