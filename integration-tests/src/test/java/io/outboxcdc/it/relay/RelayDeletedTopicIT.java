package io.outboxcdc.it.relay;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.PrintedAdvice;
import io.outboxcdc.it.fixture.RelayProcess;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.stack.PostgresAddress;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** After a topic is deleted, the outbox has the last copy of its events, which the relay's retention must keep. */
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
    @Tag("ci")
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
