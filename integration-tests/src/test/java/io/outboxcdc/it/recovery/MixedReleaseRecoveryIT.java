package io.outboxcdc.it.recovery;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.ReleasedBuild;
import io.outboxcdc.it.fixture.RepairPipeline.Layout;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.SharedPipeline;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.stack.OutboxPipeline;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** A recovery in which the worker, the schema or an earlier command is from an older release. Lists are unknown to 0.5.0. */
@Tag("full")
@RequiresProgram({"git", "tar", "mvn"})
class MixedReleaseRecoveryIT {

    @Test
    void anOlderWorkerNeverSkipsAList(@TempDir Path plugins) throws Exception {
        Path release = ReleasedBuild.V0_5_0.home();
        ReleasedBuild.installPlugin(TestHome.path(), plugins);
        try (OutboxPipeline pipeline = TestStacks.startWithoutConnector(
                        TestHome.options().withWorkerSettings(Map.of("plugin.path", plugins.toString())));
                Outage outage = new Outage(pipeline.stack(), "downgraded", Layout.SHIPPED, Map.of())) {
            outage.events.keepWriting(20);
            outage.recoverUpToGate();
            pipeline.stack().connectProcess().stop();
            ReleasedBuild.installPlugin(release, plugins);
            outage.openGate();
            pipeline.stack().connectProcess().start();

            outage.awaitFailure("OFFSET_OF_ANOTHER_SERVER");
            assertThat(outage.recover()).isEqualTo("reinsert");
            outage.loseSlots();
            assertThat(outage.recover()).isEqualTo("reinsert");
            outage.events.assertAllArriveOnce();
        }
    }

    @Test
    void aWorkerThatCannotCountDeletedRowsGetsNoListOfDeletableOnes(@TempDir Path plugins) throws Exception {
        ReleasedBuild.installPlugin(ReleasedBuild.V0_6_0.home(), plugins);
        Map<String, String> settings = new HashMap<>(ConnectorVariant.HEARTBEAT_QUERY);
        settings.put("recovery.rows.kept", "true");
        try (OutboxPipeline pipeline = TestStacks.startWithoutConnector(
                        TestHome.options().withWorkerSettings(Map.of("plugin.path", plugins.toString())));
                Outage outage = new Outage(pipeline.stack(), "uncounted", Layout.OWN_TABLE, settings)) {
            assertThat(outage.pipeline
                            .run("slot recover")
                            .expect(0)
                            .json()
                            .path("method")
                            .asText())
                    .isEqualTo("reinsert");
            outage.events.assertAllArriveOnce();
        }
    }

    @Test
    void anOlderSchemaAndTheUnfinishedWorkOfAnOlderCommandAreRecovered() throws Exception {
        Path release = ReleasedBuild.V0_5_0.home();
        try (SharedPipeline pipeline = SharedPipeline.startWithoutConnector();
                Outage outage = new Outage(pipeline.stack(), "unfinished", Layout.SHIPPED, Map.of())) {
            SqlScripts.inFolder(release.resolve("sql")).only("25_upkeep.sql").applyTo(outage.pipeline.database);
            outage.database.execute("ALTER TABLE outbox_slot DROP listed_at");
            outage.events.keepWriting(20);
            assertThat(outage.recover()).isEqualTo("reinsert");

            outage.loseSlots();
            Outboxctl older = Outboxctl.startScript(
                    release.resolve("outboxctl"),
                    TestStacks.environment(pipeline.stack(), outage.pipeline.address.jdbcUrl()),
                    "slot",
                    "recover",
                    "--yes",
                    "--connector=unfinished");
            older.awaitLine("^Reinserting", TestStacks.SOON);
            older.signal("KILL");
            older.awaitExit(TestStacks.SOON);

            outage.recover();
            outage.events.assertAllArriveOnce();
        }
    }
}
