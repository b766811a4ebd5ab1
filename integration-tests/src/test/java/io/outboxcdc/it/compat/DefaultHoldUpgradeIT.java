package io.outboxcdc.it.compat;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.FailedTask;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.SharedPipeline;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.pipeline.connect.ConnectClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** With {@code on.invalid.event} unset, 0.11.0 lets events overtake a dead letter, and the current plugin holds them. */
@Tag("full")
@RequiresProgram({"git", "tar", "mvn"})
class DefaultHoldUpgradeIT {

    private static final String ORDERS = "outbox.event.order";

    @Test
    void theUpgradeStartsToHoldAndAReturnLosesNothing(@TempDir Path folder) throws Exception {
        SharedPipeline.stopIdle();
        try (ReleasedPipeline pipeline = new ReleasedPipeline(folder)) {
            ConnectClient connect = pipeline.stack.connect();
            Map<String, String> settings = pipeline.installSchema();
            settings.remove(ConnectorVariant.ROUTER + "on.invalid.event");
            connect.put("outbox", ConnectorVariant.json(settings));
            OutboxRow order = OutboxRow.of("order");
            pipeline.outbox.insertUnchecked(order.key("before").headers("[]"));
            UUID overtaking = pipeline.outbox.insert(order.key("before"));
            pipeline.assertDelivers();

            pipeline.applySql(TestHome.path());
            pipeline.runInstaller();
            pipeline.restartWorker();
            UUID invalid = pipeline.outbox.insertUnchecked(order.headers("[]"));
            UUID held = pipeline.outbox.insert(order);
            pipeline.assertDelivers();
            assertThat(pipeline.topics.idsOf(ORDERS)).containsExactly(overtaking);

            pipeline.runInstallerWithTheReleasesJar();
            pipeline.restartWorker();
            assertThat(FailedTask.awaitCause(connect, "outbox")).startsWith("HOLDS_REMAIN:");
            settings.put(ConnectorVariant.ROUTER + "on.invalid.event", "hold");
            connect.put("outbox", ConnectorVariant.json(settings));
            await().atMost(SOON).until(() -> pipeline.outbox.slotIsRead("outbox"));
            pipeline.runReleased("deadletters redrive --yes --set-null headers " + invalid)
                    .expect(0);

            pipeline.assertDelivers();
            pipeline.topics.await(ORDERS, held, SOON);
            assertThat(pipeline.topics.idsOf(ORDERS)).containsExactly(overtaking, invalid, held);
        }
    }
}
