package io.outboxcdc.it.compat;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.ReleasedBuild;
import io.outboxcdc.it.fixture.RepairPipeline;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.SequencedEvents;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.sql.internal.task.OffsetKey;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;

/** The plugin of 0.6.0 resumes exactly at a keepalive's offset, and the current one resumes after it with the query still configured. */
@Tag("full")
@RequiresProgram({"git", "tar", "mvn"})
class QuietDowngradeIT {

    @Test
    @Tag("ci")
    void goingBackAndForthLosesAndDuplicatesNothing(@TempDir Path plugins) throws Exception {
        Path release = ReleasedBuild.V0_6_0.home();
        ReleasedBuild.installPlugin(TestHome.path(), plugins);
        try (OutboxPipeline pipeline = TestStacks.startWithoutConnector(
                        TestHome.options().withWorkerSettings(Map.of("plugin.path", plugins.toString())));
                RepairPipeline own =
                        new RepairPipeline(pipeline.stack(), "quiet", RepairPipeline.Layout.SHIPPED, Map.of());
                SequencedEvents events =
                        new SequencedEvents(pipeline.stack(), own.address, "quiet.event.order", 10, 100)) {
            LocalStack stack = pipeline.stack();
            events.write(20);
            own.execute("SELECT pg_current_xact_id()");
            own.awaitConfirmed(own.shards.get(0));
            assertThat(stack.connect().offsets("quiet").orElseThrow()).contains(OffsetKey.QUIET_SINCE.key);

            for (Path build : List.of(release, TestHome.path())) {
                stack.connectProcess().stop();
                events.write(20);
                ReleasedBuild.installPlugin(build, plugins);
                stack.connectProcess().start();
                events.awaitArrived(events.written(), SOON);
                own.reconfigure(ConnectorVariant.HEARTBEAT_QUERY);
                own.awaitConfirmed(own.shards.get(0));
            }

            events.assertAllArriveOnce();
        }
    }
}
