package io.outboxcdc.it.guides;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.KafkaScripts;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.SharedPipeline;
import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.stack.LocalStack;
import io.outboxcdc.stack.StackOptions;
import io.outboxcdc.stack.StartupProgress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static io.outboxcdc.it.guides.StockConnector.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Follows the switch guide on a cluster where only an administrator creates topics. */
@Tag("full")
class SwitchWithoutTopicCreationIT {
    private static final String HEARTBEATS = "__debezium-heartbeat.shop";

    private final List<UUID> written = new ArrayList<>();

    @TempDir
    private Path home;

    @Test
    void aMissingHeartbeatTopicIsNamedAndCreatingItNeedsNoRecovery() throws Exception {
        SharedPipeline.stopIdle();
        StackOptions options = StackOptions.of(TestHome.path())
                .withBrokerSettings(Map.of("auto.create.topics.enable", "false"), Map.of())
                .withWorkerSettings(
                        Map.of("exactly.once.source.support", "disabled", "topic.creation.enable", "false"));
        try (LocalStack stack = LocalStack.start(options, StartupProgress.SILENT);
                Topics topics = new Topics(stack.bootstrapServers())) {
            TestKafka.of(stack).createTopic(TOPIC, Map.of());
            StockConnector connector = StockConnector.start(stack, home);
            deliverOne(connector, topics);
            await().atMost(SOON).until(() -> new OutboxTable(stack.postgres()).slotIsRead("debezium"));
            connector.settings().keySet().removeIf(name -> name.startsWith("topic.creation."));
            stack.connect().put("shop", ConnectorVariant.json(connector.settings()));
            deliverOne(connector, topics);

            String stock = connector.settings().getOrDefault("connector.class", "");
            connector.follow("Switch");
            connector.chooseDeadLetters();
            connector.settings().put("connector.class", stock);
            assertThat(connector.deploy(1)).contains("is not deployed", "[TOPIC_MISSING]", HEARTBEATS);
            deliverOne(connector, topics);

            // OutboxConnector would create the topic, and only the task learns that its worker forbids that.
            connector.follow("Switch");
            String failed = connector.deploy(1);
            String status = Outboxctl.run(TestStacks.environment(stack), "status", "--connector=shop")
                    .text();
            assertThat(List.of(failed, status))
                    .allSatisfy(text -> assertThat(text)
                            .contains("TOPIC_MISSING:", HEARTBEATS)
                            .doesNotContain("slot recover", "deleted"));

            written.add(connector.insert("'a'"));
            createTheGuidesTopics(stack);
            assertThat(connector.deploy(0))
                    .contains("shop delivers")
                    .doesNotContain(HEARTBEATS, "topic outbox.dead-letter");
            topics.await("outbox.dead-letter", connector.insertInvalid(), SOON);
            deliverOne(connector, topics);
            assertThat(topics.idsOf(TOPIC).stream().distinct()).isEqualTo(written);
        }
    }

    /** Runs the commands one by one, because Kafka's topic tool ends its JVM. */
    private void createTheGuidesTopics(LocalStack stack) throws Exception {
        String commands =
                DocumentedBlocks.in(StockConnector.GUIDE, "Switch", "sh").get(1);
        for (String command : commands.replace("\\\n", "").lines().toList()) {
            KafkaScripts.run(
                    home,
                    List.of(command),
                    Map.of("KAFKA_BOOTSTRAP_SERVERS", stack.bootstrapServers(), "TOPIC_PREFIX", "shop"));
        }
    }

    private void deliverOne(StockConnector connector, Topics topics) throws SQLException {
        UUID id = connector.insert("'a'");
        written.add(id);
        topics.await(
                TOPIC,
                id,
                SOON,
                () -> connector.stack().connect().status("shop").toString());
    }
}
