package io.outboxcdc.it.recovery;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.ReleasedBuild;
import io.outboxcdc.it.fixture.RepairPipeline.Layout;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.stack.OutboxPipeline;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The command and the plugin of 0.6.0 leave recoveries unfinished, and the current ones complete them. */
@Tag("full")
@RequiresProgram({"git", "tar", "mvn"})
class UnfinishedRecoveryUpgradeIT {

    @Test
    void aPartlyPublishedListAnIncompleteListAndAReinsertionAreCompleted(@TempDir Path plugins) throws Exception {
        ReleasedBuild.installPlugin(ReleasedBuild.V0_6_0.home(), plugins);
        try (OutboxPipeline pipeline = TestStacks.startWithoutConnector(
                        TestHome.options().withWorkerSettings(Map.of("plugin.path", plugins.toString())));
                Outage published = outage(pipeline, "published");
                Outage listed = outage(pipeline, "listed");
                Outage reinserted = outage(pipeline, "reinserted")) {
            killWhenListed(published);
            published.closeGate();
            runAndKill(published, command -> published.awaitGate());
            killWhenListed(listed);
            killWhenReinserting(reinserted);

            pipeline.stack().connectProcess().stop();
            ReleasedBuild.installPlugin(TestHome.path(), plugins);
            published.openGate();
            pipeline.stack().connectProcess().start();

            published.events.assertAllArriveOnce();
            assertThat(listed.recover()).isEqualTo("list");
            assertThat(reinserted.recover()).isEqualTo("reinsert");
            for (Outage outage : List.of(published, listed, reinserted)) {
                outage.events.assertAllArriveOnce();
                await().atMost(TestStacks.SOON).until(() -> !outage.retentionWaits());
            }
        }
    }

    private static Outage outage(OutboxPipeline pipeline, String name) throws Exception {

        return new Outage(pipeline.stack(), name, Layout.SHIPPED, ConnectorVariant.HEARTBEAT_QUERY);
    }

    /** An open transaction holds the command between its list and the new slot. */
    private static void killWhenListed(Outage outage) throws Exception {
        try (Connection open = outage.pipeline.address.connect()) {
            Sql.execute(open, "BEGIN; SELECT pg_current_xact_id()");
            runAndKill(outage, command -> command.awaitLine("Waiting for open transactions", TestStacks.SOON));
        }
        assertThat(outage.database.number("SELECT count(*) FROM outbox_recovery WHERE slot_lsn IS NULL"))
                .isOne();
    }

    /** A usable slot is kept, so the rows are reinserted. A row lock holds the command inside that transaction. */
    private static void killWhenReinserting(Outage outage) throws Exception {
        outage.database.execute("SELECT pg_create_logical_replication_slot('reinserted', 'pgoutput')");
        try (Connection open = outage.pipeline.address.connect()) {
            Sql.execute(open, "BEGIN; SELECT FROM outbox ORDER BY created_at DESC LIMIT 1 FOR KEY SHARE");
            runAndKill(outage, command -> command.awaitLine("^Reinserting", TestStacks.SOON));
        }
        assertThat(outage.retentionWaits()).isTrue();
    }

    private static void runAndKill(Outage outage, Consumer<Outboxctl> until) throws Exception {
        Outboxctl command = Outboxctl.startScript(
                ReleasedBuild.V0_6_0.home().resolve("outboxctl"),
                TestStacks.environment(outage.pipeline.stack, outage.pipeline.address.jdbcUrl()),
                "slot",
                "recover",
                "--yes",
                "--connector=" + outage.pipeline.name);
        try {
            until.accept(command);
        } finally {
            command.signal("KILL");
            command.awaitExit(TestStacks.SOON);
        }
        outage.events.write(30);
    }
}
