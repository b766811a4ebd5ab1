package io.outboxcdc.it.delivery;

import io.outboxcdc.it.fixture.BrokerInstallation;
import io.outboxcdc.it.fixture.ConvertedOutbox;
import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.SharedPipeline;
import io.outboxcdc.it.fixture.StackReset;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.StackOptions;
import io.outboxcdc.stack.StackSize;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The connector's new topics on three brokers with Kafka's default of one replica. */
@Tag("full")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DurableTopicsIT {

    private static final String DEAD_LETTER = "transforms.outbox.on.invalid.event=dead-letter ";

    private static OutboxPipeline pipeline;
    private static Topics topics;
    private static TestKafka kafka;

    @BeforeAll
    static void start(@TempDir Path home) throws Exception {
        BrokerInstallation.withPlugin(home, ManagedClusterPolicy.class);
        SharedPipeline.stopIdle();
        Map<String, String> brokers = Map.of(
                "default.replication.factor", "1",
                "transaction.state.log.min.isr", "4",
                "create.topic.policy.class.name", ManagedClusterPolicy.class.getName());
        pipeline = TestStacks.startWithoutConnector(StackOptions.of(home)
                .withSize(new StackSize(3, 1))
                .withBrokerSettings(brokers, Map.of())
                .withWorkerSettings(Map.of(
                        "offset.storage.replication.factor",
                        "3",
                        "config.storage.replication.factor",
                        "3",
                        "status.storage.replication.factor",
                        "3")));
        topics = new Topics(pipeline.stack().bootstrapServers());
        kafka = TestKafka.of(pipeline.stack());
    }

    @AfterAll
    static void stop() {
        topics.close();
        pipeline.close();
    }

    @AfterEach
    void removeConnectors() {
        StackReset.removeConnectors(pipeline.stack().connect());
    }

    @ParameterizedTest
    @CsvSource({
        "plain, '', 3",
        "unchosen, topic.creation.default.partitions=-1 topic.creation.default.replication.factor=-1, 3",
        "chosen, topic.creation.default.partitions=-1 topic.creation.default.replication.factor=1, 1",
        "converted, value.converter=org.apache.kafka.connect.json.JsonConverter, 3"
    })
    void eachTopicHasThreeReplicasUnlessTheFileChoosesFewer(String name, String settings, int replicas)
            throws Exception {
        ConvertedOutbox own =
                new ConvertedOutbox(pipeline.stack(), topics, name).start("jsonb", DEAD_LETTER + settings);

        own.await(own.letters(), own.insert("", "1"));
        own.await(own.events(), own.insert("a", "2"));

        assertReplicas(own, replicas);
    }

    @Test
    void underDebeziumsClassTheRouterGivesEventsAndDeadLettersThreeReplicas() throws Exception {
        ConvertedOutbox own = new ConvertedOutbox(pipeline.stack(), topics, "stock");
        own.start("jsonb", own.connector(DEAD_LETTER).withDebeziumsClass());

        own.await(own.letters(), own.insert("", "1"));
        own.await(own.events(), own.insert("a", "2"));

        for (String topic : List.of(own.events(), own.letters())) {
            assertThat(kafka.partitions(topic).get(0).replicas()).as(topic).hasSize(3);
        }
    }

    @Test
    void aPolicyThatRefusesADefaultLeavesTheOthersAndTheRowIsKept() throws Exception {
        OutboxTable outbox = new OutboxTable(pipeline.stack().postgres());
        outbox.dropAllChecks();
        ConvertedOutbox shipped = new ConvertedOutbox(pipeline.stack(), topics, "outbox");
        shipped.connector(DEAD_LETTER + "transforms.outbox.dead.letter.topic=managed.letters")
                .deploy(pipeline.stack().connect());

        shipped.await("managed.letters", shipped.insert("", "1"));
        shipped.await(shipped.events(), shipped.insert("a", "2"));

        assertThat(kafka.partitions("managed.letters"))
                .singleElement()
                .satisfies(partition -> assertThat(partition.replicas()).hasSize(2));
        assertThat(outbox.text("SELECT count(*) FROM outbox_kept_row")).isEqualTo("1");
    }

    @Test
    void aMinimumAboveTheNumberOfReplicasIsNoFindingBecauseKafkaCapsIt() throws Exception {
        ConvertedOutbox own = new ConvertedOutbox(pipeline.stack(), topics, "capped");
        kafka.createTopic(own.events(), Map.of());
        own.start("jsonb", DEAD_LETTER);

        own.await(own.events(), own.insert("a", "1"));

        Map<String, String> environment = TestStacks.environment(pipeline.stack());
        assertThat(Outboxctl.run(environment, "doctor", "--connector=capped").text())
                .contains("[TOPIC_NOT_REPLICATED]")
                .doesNotContain("TOPIC_MIN_ISR");
        assertThat(Outboxctl.run(environment, "doctor", "--exactly-once").text())
                .contains("Errors: 0.");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aStoppedBrokerStillGetsItsReplica() throws Exception {
        ConvertedOutbox own = new ConvertedOutbox(pipeline.stack(), topics, "stopped").start("jsonb", DEAD_LETTER);
        kafka.configure("__transaction_state", "min.insync.replicas", "2");
        pipeline.stack().brokers().get(2).stop();
        try (Admin admin = kafka.admin()) {
            await().atMost(SOON)
                    .until(() -> admin.describeCluster().nodes().get().size() == 2);
        }

        own.await(own.letters(), own.insert("", "1"));
        own.await(own.events(), own.insert("a", "2"));

        assertReplicas(own, 3);
    }

    private static void assertReplicas(ConvertedOutbox own, int replicas) throws Exception {
        String heartbeats = "__debezium-heartbeat." + own.name();
        await().atMost(SOON).until(() -> topics.names().contains(heartbeats));
        for (String topic : List.of(own.events(), own.letters(), heartbeats)) {
            assertThat(kafka.partitions(topic))
                    .as(topic)
                    .allSatisfy(partition -> assertThat(partition.replicas()).hasSize(replicas));
        }
    }
}
