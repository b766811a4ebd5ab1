package io.outboxcdc.it.relay;

import io.outboxcdc.it.faults.BrokerDisk;
import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.PrintedAdvice;
import io.outboxcdc.it.fixture.RelayProcess;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.stack.PostgresAddress;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** After a topic is deleted or truncated, the outbox has the last copy of its events, which the relay's retention must keep. */
@Tag("full")
class RelayDeletedTopicIT extends OnRelayStack {

    static final Map<String, String> FREQUENT_CLEANUP = Map.of("cleanup.interval.ms", "500");
    static final String LOST_TOPICS = "outbox_relay_lost_topics";
    static final String EXPIRE =
            "UPDATE outbox SET created_at = created_at - interval '8 days', published_at = published_at - interval '8 days'";

    private static final int EVENTS = 100;

    @AfterEach
    void reset() throws Exception {
        stack.stopRelays();
        outbox.execute("TRUNCATE outbox");
    }

    @Test
    void theRowsOfADeletedTopicStayUntilThePrintedReplayHasRun() throws Exception {
        relay("first");
        publish("order", EVENTS);
        publish("other", EVENTS);
        stack.stopRelays();
        deleteTopic("order");
        outbox.execute(EXPIRE);

        RelayProcess relay = relay("one");
        RelayProcess peer = relay("two");
        awaitRows("other", 0);
        assertThat(rows("order")).isEqualTo(EVENTS);
        relay.awaitMetric(LOST_TOPICS, 1);
        peer.awaitMetric(LOST_TOPICS, 1);
        assertThat(outboxctl("status").text()).contains("FAILING", "outbox.event.order");

        // Delivery continues, and the recreated topic does not pass for the deleted one.
        publish("order", 1);
        publish("other", 1);
        outbox.execute(EXPIRE);
        awaitRows("other", 0);
        assertThat(topics.idsOf("outbox.event.order")).hasSize(1);
        assertThat(rows("order")).isEqualTo(EVENTS + 1);

        outboxctl(relay.awaitOutput("outboxctl (replay .*?)\\. To").group(1) + " --yes")
                .expect(0);

        relay.awaitMetric(LOST_TOPICS, 0);
        assertThat(topics.idsOf("outbox.event.order").stream().distinct()).hasSize(EVENTS + 1);
        assertThat(outboxctl("status").text()).doesNotContain("FAILING");
        outbox.execute(EXPIRE);
        awaitRows("order", 0);
    }

    @Test
    void aTopicThatSomeoneElseRecreatedIsReportedEachTimeUntilItsEventsAreGivenUp() throws Exception {
        RelayProcess relay = relay("running");
        for (int loss = 1; loss <= 2; loss++) {
            publish("invoice", EVENTS);
            int logged = relay.log().length();
            deleteTopic("invoice");
            TestKafka.of(stack.parts()).createTopic("outbox.event.invoice", Map.of());
            relay.awaitMetric(LOST_TOPICS, 1);
            publish("other", 1);
            outbox.execute(EXPIRE);
            awaitRows("other", 0);
            assertThat(rows("invoice")).isEqualTo(EVENTS);

            outbox.execute(new PrintedAdvice("TOPIC_LOST", relay.log().substring(logged)).first("(DELETE FROM .*;)"));

            awaitRows("invoice", 0);
            relay.awaitMetric(LOST_TOPICS, 0);
        }
    }

    /** One topic stays shorter than it was, and new events fill the other before any cleanup looks at it. */
    @ParameterizedTest
    @ValueSource(strings = {"exactly-once", "at-least-once"})
    void theRowsThatARestoredDiskLacksStayUntilThePrintedReplayHasRun(String delivery) throws Exception {
        String idle = "idle-" + delivery;
        String busy = "busy-" + delivery;
        String intact = "intact-" + delivery;
        Map<String, String> withoutCleanup = Map.of("delivery.guarantee", delivery, "cleanup.interval.ms", "3600000");
        stack.relay("before-" + delivery, withoutCleanup);
        for (String type : List.of(idle, busy, intact)) {
            publish(type, EVENTS);
        }
        BrokerDisk.backUp(stack.parts());
        publish(idle, EVENTS);
        publish(busy, EVENTS);
        stack.stopRelays();
        BrokerDisk.restore(stack.parts());
        stack.relay("after-" + delivery, withoutCleanup);
        publish(busy, 3 * EVENTS);
        assertThat(eventsInKafka(idle)).isEqualTo(EVENTS);
        assertThat(eventsInKafka(busy)).isEqualTo(4 * EVENTS);
        outbox.execute(EXPIRE);

        RelayProcess relay = relay("cleaning-" + delivery);

        awaitRows(intact, 0);
        assertThat(List.of(rows(idle), rows(busy))).containsExactly(2L * EVENTS, 5L * EVENTS);
        relay.awaitMetric(LOST_TOPICS, 2);
        assertThat(outboxctl("status").text()).contains("FAILING", idle, busy);

        for (String type : List.of(idle, busy)) {
            String replay = relay.awaitOutput("outboxctl (replay \\S*" + type + ".*?)\\. To")
                    .group(1);
            outboxctl(replay + " --yes").expect(0);
        }

        relay.awaitMetric(LOST_TOPICS, 0);
        assertThat(eventsInKafka(idle)).isEqualTo(2 * EVENTS);
        assertThat(eventsInKafka(busy)).isEqualTo(5 * EVENTS);
        outbox.execute(EXPIRE);
        awaitRows(idle, 0);
        awaitRows(busy, 0);
    }

    @Test
    void aPurgeAndAKilledBrokerAreNoLoss() throws Exception {
        RelayProcess relay = relay("purged");
        relay("purged-peer");
        publish("purged", EVENTS);
        try (Admin admin = TestKafka.of(stack.parts()).admin()) {
            admin.deleteRecords(Map.of(new TopicPartition("outbox.event.purged", 0), RecordsToDelete.beforeOffset(-1)))
                    .all()
                    .get();
        }
        stack.parts().kafkaProcess().kill();
        stack.parts().kafkaProcess().start();

        publish("purged", EVENTS);
        outbox.execute(EXPIRE);

        awaitRows("purged", 0);
        assertThat(relay.log()).doesNotContain("TOPIC_LOST");
    }

    @Test
    void nothingExpiresAndNoLossIsReportedWhileKafkaIsDown() throws Exception {
        RelayProcess relay = relay("outage");
        publish("payment", EVENTS);

        stack.parts().kafkaProcess().freeze();
        try {
            awaitFailedCleanups(relay, 1);
            outbox.execute(EXPIRE);
            awaitFailedCleanups(relay, 3);
            assertThat(rows("payment")).isEqualTo(EVENTS);
        } finally {
            stack.parts().kafkaProcess().thaw();
        }

        awaitRows("payment", 0);
        assertThat(relay.log()).doesNotContain("TOPIC_LOST");
    }

    @Test
    void rowsWhoseTopicAnEarlierReleaseDidNotRecordExpire() throws Exception {
        outbox.execute(
                "INSERT INTO outbox (aggregate_type, aggregate_id, payload, published_at) VALUES ('earlier', '1', '{}', now())");
        outbox.execute(EXPIRE);

        RelayProcess relay = relay("upgraded");

        awaitRows("earlier", 0);
        assertThat(relay.log()).doesNotContain("TOPIC_LOST");
    }

    private static RelayProcess relay(String name) throws IOException {
        return stack.relay(name, FREQUENT_CLEANUP).awaitReady();
    }

    private static void publish(String type, int events) throws SQLException {
        outbox.execute("""
                INSERT INTO outbox (aggregate_type, aggregate_id, payload)
                SELECT '%s', n %% 10, '{}' FROM generate_series(1, %s) AS n""".formatted(type, events));
        await().atMost(SOON).until(() -> stack.number("SELECT count(*) FROM outbox WHERE published_at IS NULL") == 0);
    }

    /** A new consumer, because an earlier one has the records that Kafka has lost. */
    private static long eventsInKafka(String type) {
        try (Topics current = new Topics(stack.parts().bootstrapServers())) {
            return current.idsOf("outbox.event." + type).stream().distinct().count();
        }
    }

    private static void deleteTopic(String type) throws Exception {
        String topic = "outbox.event." + type;
        try (Admin admin = TestKafka.of(stack.parts()).admin()) {
            admin.deleteTopics(List.of(topic)).all().get();
            await().atMost(SOON).until(() -> !admin.listTopics().names().get().contains(topic));
        }
    }

    private static void awaitFailedCleanups(RelayProcess relay, int times) {
        await().atMost(SOON)
                .until(() -> relay.log()
                                .lines()
                                .filter(line -> line.contains("Failed to delete expired events"))
                                .count()
                        >= times);
    }

    private static void awaitRows(String type, long expected) {
        await().atMost(SOON).until(() -> rows(type), found -> found == expected);
    }

    private static long rows(String type) throws SQLException {
        return stack.number("SELECT count(*) FROM outbox WHERE aggregate_type = '" + type + "'");
    }

    private static CommandResult outboxctl(String arguments) {
        PostgresAddress database = stack.parts().postgres();
        return Outboxctl.run(
                Map.of(
                        "JDBC_URL",
                        TestStacks.jdbcUrl(database) + "?user=" + database.user() + "&password=" + database.password(),
                        "KAFKA_BOOTSTRAP_SERVERS",
                        stack.parts().bootstrapServers()),
                arguments.replace("'", "").split(" "));
    }
}
