package io.outboxcdc.it.relay;

import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.RelayProcess;
import io.outboxcdc.it.fixture.RelayStack;
import io.outboxcdc.it.fixture.Releases;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.fixture.SequencedEvents;
import io.outboxcdc.it.fixture.SharedPipeline;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.stack.StackOptions;
import io.outboxcdc.stack.StackProcess;
import io.outboxcdc.stack.StackSize;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Three brokers of Kafka 4.4.0, which has KAFKA-20734, with Kafka's default of one replica. */
@Tag("full")
@Tag("alone")
@RequiresProgram("mvn")
class RelayNewestKafkaIT {

    private static RelayStack stack;
    private static Topics topics;
    private static Admin admin;

    @BeforeAll
    static void start(@TempDir Path home, @TempDir Path folder) throws Exception {
        Releases.installBroker(home, "4.4.0");
        SharedPipeline.stopIdle();
        stack = RelayStack.start(
                folder,
                StackOptions.of(home).withSize(new StackSize(3, 0)),
                Map.of("default.replication.factor", "1", "min.insync.replicas", "1"));
        topics = new Topics(stack.parts().bootstrapServers());
        admin = TestKafka.of(stack.parts()).admin();
    }

    @AfterAll
    static void stop() {
        if (stack != null) {
            admin.close();
            topics.close();
            stack.close();
        }
    }

    @AfterEach
    void stopRelays() throws InterruptedException {
        stack.stopRelays();
    }

    @Test
    void itsTopicsHaveThreeReplicasAndDeadLettersNeverExpire() throws Exception {
        stack.relay("durable", Map.of());

        topics.await("outbox.event.durable", stack.outbox().insert(OutboxRow.of("durable")), SOON);
        topics.await(
                "outbox.dead-letter",
                stack.outbox().insertUnchecked(OutboxRow.of("No Topic").key("invalid")),
                SOON);

        assertThat(List.of("outbox.event.durable", "outbox.dead-letter", "outbox.relay"))
                .allSatisfy(topic -> assertThat(replicas(topic)).as(topic).isEqualTo(3));
        ConfigResource letters = new ConfigResource(ConfigResource.Type.TOPIC, "outbox.dead-letter");
        assertThat(requireNonNull(admin.describeConfigs(List.of(letters))
                                .all()
                                .get()
                                .get(letters))
                        .get("retention.ms")
                        .value())
                .isEqualTo("-1");
    }

    @Test
    void theUserMayChooseFewerReplicas() throws Exception {
        RelayProcess relay = stack.relay("fewer", Map.of("topics.replication.factor", "2"));
        relay.awaitReady();

        topics.await("outbox.event.fewer", stack.outbox().insert(OutboxRow.of("fewer")), SOON);

        assertThat(replicas("outbox.event.fewer")).isEqualTo(2);
    }

    @Test
    void itUsesNoTransactionsAndKeepsTheOrderWhileBrokersRestartInTurn() throws Exception {
        stack.relay("rolling", Map.of("relay.name", "rolling"));
        stack.outbox().insert(OutboxRow.of("first"));
        await().atMost(SOON).until(() -> stack.number("SELECT count(*) FROM outbox WHERE published_at IS NULL") == 0);
        assertThat(transactionalIds()).noneMatch(id -> id.startsWith("rolling-"));

        String topic = "outbox.event.order";
        TestKafka.of(stack.parts()).createTopics(List.of(new NewTopic(topic, 6, (short) 3)));
        try (SequencedEvents events =
                new SequencedEvents(stack.parts(), stack.parts().postgres(), topic, 50, 200)) {
            events.keepWriting(200);
            for (StackProcess broker : stack.parts().brokers()) {
                broker.stop();
                broker.start();
                events.awaitArrived(events.written(), SOON);
            }
            events.awaitAll();
        }
    }

    @Test
    void exactlyOnceIsRefusedUntilTheDefectIsAccepted() throws Exception {
        RelayProcess refused = stack.relay("refused", Map.of("delivery.guarantee", "exactly-once"));
        assertThat(refused.awaitExit(1)).contains("KAFKA_20734");

        String[] advice =
                refused.awaitOutput("accept\\.broker\\.defect=\\w+").group().split("=", 2);
        stack.relay(
                "accepted",
                Map.of("delivery.guarantee", "exactly-once", "relay.name", "accepted", advice[0], advice[1]));

        topics.await("outbox.event.accepted", stack.outbox().insert(OutboxRow.of("accepted")), SOON);
        assertThat(transactionalIds()).anyMatch(id -> id.startsWith("accepted-"));
    }

    private static int replicas(String topic) throws Exception {
        return requireNonNull(admin.describeTopics(List.of(topic))
                        .allTopicNames()
                        .get()
                        .get(topic))
                .partitions()
                .get(0)
                .replicas()
                .size();
    }

    private static List<String> transactionalIds() throws Exception {
        return admin.listTransactions().all().get().stream()
                .map(TransactionListing::transactionalId)
                .toList();
    }
}
