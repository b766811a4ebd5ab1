package io.outboxcdc.it.recovery;

import io.outboxcdc.it.fixture.RepairModel;
import io.outboxcdc.it.fixture.RepairPipeline.Layout;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.StackOptions;
import io.outboxcdc.stack.StackProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** PostgreSQL and the worker are killed before and while a list is published, and writers continue. */
@Tag("full")
@Tag("faults")
class ListCrashIT {

    @Test
    void anExactlyOnceTaskResumesInsideItsList() throws Exception {
        assertResumesInsideItsList(true);
    }

    @Test
    void anAtLeastOnceTaskResumesInsideItsList() throws Exception {
        assertResumesInsideItsList(false);
    }

    private static void assertResumesInsideItsList(boolean exactlyOnce) throws Exception {
        StackOptions options = TestHome.options()
                .withWorkerSettings(Map.of("exactly.once.source.support", exactlyOnce ? "enabled" : "disabled"));
        Map<String, String> settings = Map.of("exactly.once.support", exactlyOnce ? "required" : "requested");
        try (OutboxPipeline pipeline = TestStacks.startWithoutConnector(options);
                Outage outage = new Outage(pipeline.stack(), "crashed", Layout.SHIPPED, settings)) {
            StackProcess postgres = pipeline.stack().postgresProcess().orElseThrow();
            StackProcess worker = pipeline.stack().connectProcess();
            RepairModel.Event letter = new RepairModel.Event(1, "held", 0, RepairModel.Defect.TOO_LARGE);
            outage.pipeline.write(List.of(letter, new RepairModel.Event(2, "held", 0, RepairModel.Defect.NONE)));
            outage.events.write(20_000);
            outage.events.keepWriting(50);
            for (String step : List.of("Recreating", "Completing", "Replacing")) {
                outage.interruptAt(step);
                crash(postgres);
            }

            outage.recoverUpToGate();
            crash(postgres);
            outage.openGate();
            outage.events.awaitArrived(2 * Outage.BACKLOG, TestStacks.SOON);
            worker.kill();
            assertThat(outage.retentionWaits()).as("the list is unfinished").isTrue();
            worker.start();

            outage.events.awaitAll();
            if (exactlyOnce) {
                assertThat(outage.events.duplicates()).isZero();
            }
            await().atMost(TestStacks.SOON).until(() -> !outage.retentionWaits());
            assertThat(outage.database.number("SELECT count(*) FROM outbox_waiting"))
                    .isEqualTo(2);
            outage.pipeline.run("deadletters redrive --all --set-null=headers").expect(0);
            await().atMost(TestStacks.SOON)
                    .pollInterval(Duration.ofMillis(10))
                    .untilAsserted(() ->
                            assertThat(outage.pipeline.records().get("held")).containsExactly("1", "2"));
        }
    }

    private static void crash(StackProcess process) {
        process.kill();
        process.start();
    }
}
