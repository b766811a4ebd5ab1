package io.outboxcdc.it.delivery;

import io.outboxcdc.it.fixture.ConnectorVariant;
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

/** On Kafka 4.4.0, which has KAFKA-20734: the warning appears, and its advice works under the shipped worker file. */
@Tag("full")
@RequiresProgram("mvn")
class DefectiveBrokerIT {

    private static final String CODE = "[KAFKA_20734]";
    private static final String TOPIC = "outbox.event.order";

    @Test
    void theWarningClearsWhenItsAdviceIsFollowedAndNoEventIsLost(@TempDir Path home) throws Exception {
        Releases.installBroker(home, "4.4.0");
        SharedPipeline.stopIdle();
        try (OutboxPipeline pipeline = TestStacks.startWithoutConnector(StackOptions.of(home))) {
            LocalStack stack = pipeline.stack();
            StackProcess worker = stack.connectProcess();
            OutboxTable outbox = new OutboxTable(stack.postgres());
            assertThat(run(stack, "deploy", home + "/connector-configs/outbox-connector.json"))
                    .contains(CODE);
            assertThat(Files.readString(worker.log())).contains(CODE);
            write(outbox, 1, 100);

            assertADeclaredFixStopsTheWarning(stack, home);

            // The connector's configuration alone changes nothing.
            assertThat(run(stack, "deploy", home + "/connector-configs/outbox-connector-at-least-once.json"))
                    .contains(CODE);
            assertThat(run(stack, "status")).contains(CODE);

            worker.stop();
            write(outbox, 101, 200);
            int logged = Files.readString(worker.log()).length();
            Files.write(
                    stack.workFolder().resolve("connect/worker.properties"),
                    List.of("exactly.once.source.support=disabled", "isolation.level=read_committed"),
                    StandardOpenOption.APPEND);
            worker.start();
            assertDelivered(stack, 200);
            assertThat(run(stack, "status")
                            + run(stack, "doctor")
                            + Files.readString(worker.log()).substring(logged))
                    .doesNotContain(CODE);

            write(outbox, 201, 10_000);
            stack.kafkaProcess().kill();
            write(outbox, 10_001, 10_100);
            stack.kafkaProcess().start();
            assertDelivered(stack, 10_100);
        }
    }

    private static void assertADeclaredFixStopsTheWarning(LocalStack stack, Path home) throws Exception {
        Path declared = Files.writeString(
                home.resolve("declared.json"),
                ConnectorVariant.named("outbox")
                        .with("fixed.broker.version", "4.4.1")
                        .json());
        int logged = Files.readString(stack.connectProcess().log()).length();

        String output = run(stack, "deploy", declared.toString()) + run(stack, "status") + run(stack, "doctor");

        assertThat(output).doesNotContain(CODE);
        assertThat(Files.readString(stack.connectProcess().log()).substring(logged))
                .contains("fixed.broker.version = 4.4.1")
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

    private static String run(LocalStack stack, String... arguments) throws Exception {
        return Outboxctl.startWith(TestStacks.environment(stack), arguments)
                .expect(0, SOON)
                .output();
    }
}
