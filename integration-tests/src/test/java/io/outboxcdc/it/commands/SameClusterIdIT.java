package io.outboxcdc.it.commands;

import io.outboxcdc.it.fixture.OnSharedPipeline;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.Outboxctl;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A cluster with the pipeline's cluster id, but none of its topic ids, is another cluster. */
@Tag("full")
class SameClusterIdIT extends OnSharedPipeline {

    private static final String EVENTS = "outbox.event.order";
    private static final String HEARTBEATS = "__debezium-heartbeat.outbox";
    private static final String STEP = "moved_to";

    @Test
    void commandsAcceptOneRecreatedTopicButNotAllUntilThePrintedStatementIsRun() throws Exception {
        deployConnector();
        topics.await(EVENTS, outbox.insert(OutboxRow.of("order")), SOON);
        await().atMost(SOON).until(() -> topics.names().contains(HEARTBEATS));
        outbox.awaitConfirmed(SOON);
        connect().delete("outbox");
        await().atMost(SOON).until(outbox::slotIsFree);
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(outbox.text("SELECT receipt ->> 'topics' FROM outbox_slot"))
                        .contains(EVENTS, HEARTBEATS));

        recreate(EVENTS);
        assertThat(verify()).doesNotContain(STEP);

        recreate(HEARTBEATS);
        String refusal = verify();
        assertThat(refusal).contains(STEP, pipeline.stack().bootstrapServers());

        outbox.execute(refusal.replaceAll("(?s).*(UPDATE .*;).*", "$1"));
        assertThat(verify()).doesNotContain(STEP).contains("lost");
    }

    private static void recreate(String topic) throws Exception {
        try (Admin admin = kafka().admin()) {
            admin.deleteTopics(List.of(topic)).all().get();
        }
        await().atMost(SOON).until(() -> !topics.names().contains(topic));
        kafka().createTopic(topic, Map.of());
    }

    private static String verify() {
        Map<String, String> addresses = Map.of(
                "JDBC_URL", pipeline.stack().postgres().jdbcUrl(),
                "KAFKA_BOOTSTRAP_SERVERS", pipeline.stack().bootstrapServers());
        return Outboxctl.run(addresses, "verify", "--grace", "1s").text();
    }
}
