package io.outboxcdc.it.delivery;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.FailedTask;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.Releases;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.SharedPipeline;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.StackOptions;
import io.outboxcdc.stack.StackProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** On Kafka 4.4.0, which has KAFKA-20734: deploy and the task refuse exactly-once, and their advice works. */
@Tag("full")
@RequiresProgram("mvn")
class DefectiveBrokerIT {

    private static final String CODE = "[KAFKA_20734]";
    private static final String TOPIC = "outbox.event.order";

    @Test
    void exactlyOnceIsRefusedUntilAnyOfItsAdviceIsFollowedAndNoEventIsLost(@TempDir Path home) throws Exception {
        Releases.installBroker(home, "4.4.0");
        SharedPipeline.stopIdle();
        try (OutboxPipeline pipeline = TestStacks.startWithoutConnector(StackOptions.of(home));
                Topics topics = new Topics(pipeline.stack().bootstrapServers())) {
            LocalStack stack = pipeline.stack();
            StackProcess worker = stack.connectProcess();
            OutboxTable outbox = new OutboxTable(stack.postgres());
            String atLeastOnce =
                    ConnectorVariant.file("outbox-connector-at-least-once.json").toString();
            write(outbox, 1, 50);

            // The worker decides, so the connector's configuration alone changes nothing.
            assertThat(run(stack, 1, "deploy", atLeastOnce)).contains(CODE);
            assertThat(stack.connect().names()).isEmpty();
            stack.connect().put("outbox", ConnectorVariant.named("outbox").json());
            assertThat(FailedTask.awaitCause(stack.connect(), "outbox")).startsWith("KAFKA_20734:");
            assertThat(topics.names()).doesNotContain(TOPIC);

            assertDeploysWith(stack, home, "accept.broker.defect", "KAFKA_20734");
            assertDelivered(stack, 50);
            assertDeploysWith(stack, home, "fixed.broker.version", "4.4.1");
            write(outbox, 51, 100);
            assertDelivered(stack, 100);

            worker.stop();
            write(outbox, 101, 200);
            Files.write(
                    stack.workFolder().resolve("connect/worker.properties"),
                    List.of("exactly.once.source.support=disabled", "isolation.level=read_committed"),
                    StandardOpenOption.APPEND);
            worker.start();
            assertDelivered(stack, 200);
            assertThat(run(stack, 0, "deploy", atLeastOnce) + run(stack, 0, "status") + run(stack, 0, "doctor"))
                    .doesNotContain(CODE);

            write(outbox, 201, 10_000);
            stack.kafkaProcess().kill();
            write(outbox, 10_001, 10_100);
            stack.kafkaProcess().start();
            assertDelivered(stack, 10_100);
        }
    }

    private static void assertDeploysWith(LocalStack stack, Path home, String option, String value) throws Exception {
        Path file = Files.writeString(
                home.resolve("declared.json"),
                ConnectorVariant.named("outbox").with(option, value).json());

        assertThat(run(stack, 0, "deploy", file.toString()) + run(stack, 0, "doctor"))
                .doesNotContain(CODE);
    }

    private static void write(OutboxTable outbox, int first, int last) throws SQLException {
        outbox.execute(
                "INSERT INTO outbox (aggregate_type, aggregate_id, payload) SELECT 'order', '1', to_json(n) FROM generate_series(%d, %d) n"
                        .formatted(first, last));
    }

    /** In order, once the duplicates that at-least-once allows are removed. */
    private static void assertDelivered(LocalStack stack, int events) {
        try (Topics topics = new Topics(stack)) {
            List<Integer> delivered = await().atMost(SOON)
                    .pollInterval(Duration.ofSeconds(2))
                    .until(
                            () -> topics.records(TOPIC).stream()
                                    .map(record -> Integer.valueOf(new String(record.value(), StandardCharsets.UTF_8)))
                                    .distinct()
                                    .toList(),
                            numbers -> numbers.contains(events));
            assertThat(delivered).hasSize(events).isSorted();
        }
    }

    private static String run(LocalStack stack, int exitCode, String... arguments) throws Exception {
        return Outboxctl.startWith(TestStacks.environment(stack), arguments)
                .expect(exitCode, SOON)
                .everything();
    }
}
