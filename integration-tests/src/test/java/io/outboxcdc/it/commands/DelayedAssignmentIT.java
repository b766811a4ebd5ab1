package io.outboxcdc.it.commands;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.StackProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.nio.file.Files;
import java.time.Duration;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A worker whose membership has expired, as in a Kafka outage, rejoins its group and then waits for its own return. */
@Tag("full")
class DelayedAssignmentIT {

    private static final String DELAY = "scheduled.rebalance.max.delay.ms";

    @Test
    void theCommandsNameTheSettingInsteadOfARestart() throws Exception {
        try (OutboxPipeline pipeline =
                TestStacks.start(TestHome.options().withWorkerSettings(Map.of(DELAY, "300000")))) {
            LocalStack stack = pipeline.stack();
            stack.connectProcess().freeze();
            awaitLog(stack.kafkaProcess(), "has failed, removing it from the group");
            stack.connectProcess().thaw();
            awaitLog(stack.connectProcess(), "rebalance delay: 300000");

            assertThat(run(stack, "doctor").expect(3).text())
                    .contains("TASK_NOT_RUNNING", DELAY)
                    .doesNotContain("outboxctl restart");
            assertThat(run(stack, "status").expect(3).text()).contains(DELAY).doesNotContain("outboxctl restart");
            assertThat(run(stack, "restart").expect(1).errors()).contains(DELAY);
        }
    }

    private static void awaitLog(StackProcess process, String text) {
        await(text)
                .atMost(Duration.ofMinutes(1))
                .until(() -> Files.readString(process.log()).contains(text));
    }

    private static CommandResult run(LocalStack stack, String command) {
        return Outboxctl.run(TestStacks.environment(stack), command);
    }
}
