package io.outboxcdc.it.relay;

import io.outboxcdc.it.fixture.RelayProcess;
import io.outboxcdc.it.fixture.RelayStack;
import io.outboxcdc.it.fixture.TestKafka;
import io.outboxcdc.it.fixture.Topics;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Gives the relay the valid address of another environment, which has a database and a broker of its own. */
@Tag("full")
class RelayClusterIT extends OnRelayStack {

    private static final int EVENTS = 200;
    static final String STEP = "UPDATE \\S+ SET kafka_cluster = '[^']+'[^;]*;";

    private static RelayStack staging;
    private static Topics stagingTopics;
    private static Map<String, String> stagingKafka;

    @BeforeAll
    static void startStaging(@TempDir Path folder) throws Exception {
        staging = RelayStack.start(folder);
        stagingTopics = new Topics(staging.parts().bootstrapServers());
        stagingKafka = Map.of("kafka.bootstrap.servers", staging.parts().bootstrapServers());
    }

    @AfterAll
    static void stopStaging() {
        if (staging != null) {
            stagingTopics.close();
            staging.close();
        }
    }

    @AfterEach
    void reset() throws Exception {
        stack.stopRelays();
        staging.stopRelays();
        outbox.execute("TRUNCATE outbox");
        outbox.execute("UPDATE outbox_shard SET kafka_cluster = NULL");
    }

    @Test
    void aRelayWithAnotherKafkaIsRefusedUntilItsPrintedStepRecordsTheMove() throws Exception {
        RelayProcess production = stack.relay("production", Map.of());
        publish("before");

        RelayProcess wrong = stack.relay("wrong", stagingKafka);
        await().atMost(SOON).until(() -> !wrong.isAlive() || owners() == 2);
        publish("beside");

        assertThat(count(stagingTopics, "beside")).isZero();
        assertThat(count(topics, "beside")).isEqualTo(EVENTS);
        assertThat(wrong.awaitExit(1))
                .contains("kafka.bootstrap.servers", clusterOf(stack), clusterOf(staging))
                .doesNotContain("Acquired shard");

        outbox.execute(wrong.awaitOutput(STEP).group());
        awaitWithdrawn(production);
        Map<String, String> options = new HashMap<>(stagingKafka);
        options.putAll(RelayDeletedTopicIT.FREQUENT_CLEANUP);
        RelayProcess moved = stack.relay("moved", options);
        publish("after");

        assertThat(count(stagingTopics, "after")).isEqualTo(EVENTS);
        assertThat(count(topics, "after")).isZero();

        // The former cluster's topics are not lost.
        outbox.execute(RelayDeletedTopicIT.EXPIRE);
        await().atMost(SOON).until(() -> stack.number("SELECT count(*) FROM outbox") == 0);
        assertThat(moved.log()).doesNotContain("TOPIC_LOST");
    }

    @Test
    void aKafkaWithTheSameClusterIdIsRefusedUntilThePrintedStepRecordsTheMove() throws Exception {
        stack.relay("production", Map.of());
        publish("first");
        stack.stopRelays();
        // As if production's cluster had staging's id.
        outbox.execute("UPDATE outbox_shard SET kafka_cluster = '" + clusterOf(staging) + "'");
        write(stack, "twin");

        RelayProcess wrong = stack.relay("twin", stagingKafka);
        await().atMost(SOON).until(() -> !wrong.isAlive() || unpublished() == 0);
        assertThat(count(stagingTopics, "twin")).isZero();

        outbox.execute(wrong.awaitOutput(STEP).group());
        stack.relay("moved-to-twin", stagingKafka);
        awaitPublished();
        await().atMost(SOON).until(() -> count(stagingTopics, "twin") == EVENTS);
    }

    @Test
    void aRelayStartsWhileItsKafkaIsDownAndWithdrawsIfThatIsAnotherCluster() throws Exception {
        stack.relay("first", Map.of());
        publish("recorded");
        stack.stopRelays();
        write(stack, "waiting");

        RelayProcess wrong;
        staging.parts().kafkaProcess().freeze();
        try {
            wrong = stack.relay("early", stagingKafka).awaitReady();
            await().atMost(SOON).until(() -> wrong.metric("outbox_relay_lag_seconds") > 0);
        } finally {
            staging.parts().kafkaProcess().thaw();
        }
        awaitWithdrawn(wrong);
        stack.relay("second", Map.of());
        awaitPublished();

        assertThat(count(stagingTopics, "waiting")).isZero();
        assertThat(count(topics, "waiting")).isEqualTo(EVENTS);

        outbox.execute(wrong.awaitOutput(STEP).group());
        wrong.awaitMetric("outbox_relay_shards", 4);
        publish("resumed");

        assertThat(count(stagingTopics, "resumed")).isEqualTo(EVENTS);
    }

    @Test
    void twoRelaysThatStartTogetherBothPublish() throws Exception {
        stack.relay("one", Map.of());
        stack.relay("two", Map.of());

        await().atMost(SOON).until(() -> owners() == 2);
        publish("together");

        assertThat(count(topics, "together")).isEqualTo(EVENTS);
    }

    @Test
    void relaysOfAnOutboxAndItsCopyAreToldTheOption() throws Exception {
        RelayProcess first = stack.relay("service", Map.of());
        publish("own");
        String installation = outbox.text("SELECT installation FROM outbox_shard WHERE shard = 0");
        staging.outbox().execute("UPDATE outbox_shard SET installation = '" + installation + "'");
        staging.relay(
                "namesake", Map.of("kafka.bootstrap.servers", stack.parts().bootstrapServers()));
        write(staging, "namesake");
        await().atMost(SOON).until(() -> count(topics, "namesake") == EVENTS);

        publish("fenced");

        assertThat(first.log()).containsPattern("will restart.*relay\\.name");
        assertThat(count(topics, "fenced")).isEqualTo(EVENTS);
    }

    @Test
    void aRouterThatDoesNotMatchTheTableIsRefused() throws Exception {
        write(stack, "unmatched");

        RelayProcess relay = stack.relay("unmatched", Map.of("router.table.include.list", "public.events"));
        await().atMost(SOON).until(() -> !relay.isAlive() || unpublished() == 0);

        assertThat(topics.names()).doesNotContain("outbox.public.outbox");
        assertThat(unpublished()).isEqualTo(EVENTS);
        assertThat(relay.awaitExit(1)).contains("router.table.include.list", "public.outbox");
    }

    private static void awaitWithdrawn(RelayProcess relay) throws Exception {
        String cluster = clusterOf(staging);
        await().atMost(SOON)
                .until(() -> relay.get("health/ready").body().contains(cluster)
                        && stack.number("SELECT count(*) FROM outbox_relay") == 0
                        && owners() == 0);
    }

    private static void publish(String type) throws SQLException {
        write(stack, type);
        awaitPublished();
    }

    private static void write(RelayStack environment, String type) throws SQLException {
        environment.outbox().execute("""
                INSERT INTO outbox (aggregate_type, aggregate_id, payload)
                SELECT '%s', n, '{}' FROM generate_series(1, %s) AS n""".formatted(type, EVENTS));
    }

    private static void awaitPublished() {
        await().atMost(SOON).until(() -> unpublished() == 0);
    }

    private static long unpublished() throws SQLException {
        return stack.number("SELECT count(*) FROM outbox WHERE published_at IS NULL");
    }

    private static long owners() throws SQLException {
        return stack.number("SELECT count(DISTINCT owner) FROM outbox_shard");
    }

    private static int count(Topics kafka, String type) {
        String topic = "outbox.event." + type;
        return (kafka.names().contains(topic) ? kafka.idsOf(topic) : List.of()).size();
    }

    private static String clusterOf(RelayStack environment) throws ExecutionException, InterruptedException {
        try (Admin admin = TestKafka.of(environment.parts()).admin()) {
            return admin.describeCluster().clusterId().get();
        }
    }
}
