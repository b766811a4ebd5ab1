package io.outboxcdc.it.commands;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.pipeline.connect.ConnectRestException;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.StackOptions;
import io.outboxcdc.stack.StackSize;
import io.outboxcdc.stack.StackWorker;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.Map;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** After a worker has left its group, as it can in a Kafka outage, Connect waits five minutes before it reassigns the task. */
@Tag("full")
class DelayedAssignmentIT {

    private static final String DELAY = "scheduled.rebalance.max.delay.ms";

    @Test
    void theCommandsNameTheSettingInsteadOfARestart() throws Exception {
        StackOptions options =
                TestHome.options().withSize(new StackSize(1, 2)).withWorkerSettings(Map.of(DELAY, "300000"));
        try (OutboxPipeline pipeline = TestStacks.startWithoutConnector(options)) {
            LocalStack stack = pipeline.stack();
            StackWorker follower = stack.workers().get(1);
            // Another connector occupies the leader, so that the follower gets ours.
            follower.process().stop();
            await("a new leader")
                    .atMost(SOON)
                    .ignoreException(ConnectRestException.class)
                    .untilAsserted(() -> stack.connect()
                            .put("other", ConnectorVariant.named("other").json()));
            await().atMost(SOON)
                    .until(() -> stack.connect()
                            .status("other")
                            .filter(status -> !status.tasks().isEmpty())
                            .isPresent());
            follower.process().start();
            TestStacks.deployConnector(pipeline);
            assertThat(stack.connect().status("outbox").orElseThrow()).matches(follower::runsTaskOf);

            follower.process().stop();

            assertThat(run(stack, "doctor").expect(3).text())
                    .contains("TASK_NOT_RUNNING", DELAY)
                    .doesNotContain("outboxctl restart");
            assertThat(run(stack, "status").expect(3).text()).contains(DELAY).doesNotContain("outboxctl restart");
            assertThat(run(stack, "restart").expect(1).errors()).contains(DELAY);
        }
    }

    private static CommandResult run(LocalStack stack, String command) {
        return Outboxctl.run(TestStacks.environment(stack), command, "--connector=outbox");
    }
}
