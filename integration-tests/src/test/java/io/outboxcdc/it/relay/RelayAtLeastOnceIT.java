package io.outboxcdc.it.relay;

import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.RelayProcess;
import io.outboxcdc.it.fixture.SequencedEvents;
import io.outboxcdc.it.fixture.TestKafka;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Without transactions, nothing is aborted and nobody is fenced. First copies must still be in order. */
@Tag("full")
class RelayAtLeastOnceIT extends OnRelayStack {

    @AfterEach
    void stopRelays() throws InterruptedException {
        stack.stopRelays();
    }

    /** A topic refuses a batch of the event alone, or one that the producer splits. Or the producer refuses the event. */
    @ParameterizedTest
    @CsvSource({"alone, 100000, 50000, 1048576", "split, 8000, 5000, 1048576", "unsent, 100000, 1000000, 50000"})
    void noLaterEventOvertakesARefusedOneAndNoEarlierOneIsDuplicated(
            String type, int bytes, String topicLimit, String producerLimit) throws Exception {
        String topic = "outbox.event." + type;
        TestKafka kafka = TestKafka.of(stack.parts());
        kafka.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(Map.of("max.message.bytes", topicLimit))));
        List<UUID> written = new ArrayList<>();
        for (int n = 1; n <= 50; n++) {
            written.add(outbox.insert(OutboxRow.of(type).payload("\"" + "x".repeat(n == 5 ? bytes : 1) + "\"")));
        }
        UUID other = outbox.insert(OutboxRow.of(type).key("other"));

        relay(type, "kafka.compression.type", "none", "kafka.max.request.size", producerLimit);
        topics.await(topic, other, SOON);
        await().atMost(SOON)
                .until(() -> stack.number("SELECT max(attempts) FROM outbox WHERE published_at IS NULL") > 1);
        stack.stopRelays();
        assertThat(topics.idsOf(topic)).filteredOn(written::contains).isEqualTo(written.subList(0, 4));

        kafka.configure(topic, "max.message.bytes", "1000000");
        relay(type + "-raised");
        topics.await(topic, written.get(49), SOON);
        assertThat(topics.idsOf(topic)).filteredOn(written::contains).isEqualTo(written);
    }

    @Test
    void firstCopiesAreInOrderWhileFrozenInstancesResume() throws Exception {
        String topic = "outbox.event.order";
        TestKafka.of(stack.parts()).createTopic(topic, Map.of());
        List<RelayProcess> relays =
                List.of(relay("one").awaitReady(), relay("two").awaitReady());
        try (SequencedEvents events =
                new SequencedEvents(stack.parts(), stack.parts().postgres(), topic, 50, 200)) {
            events.keepWriting(500);
            for (RelayProcess frozen : relays) {
                await().atMost(SOON).until(() -> stack.number("SELECT count(DISTINCT owner) FROM outbox_shard") == 2);
                events.awaitArrived(events.written(), SOON);
                frozen.freeze();
                try {
                    await().atMost(SOON)
                            .until(() -> stack.number("SELECT count(DISTINCT owner) FROM outbox_shard") == 1);
                    events.awaitArrived(events.written(), SOON);
                } finally {
                    frozen.thaw();
                }
            }
            events.awaitAll();
        }
    }

    /** It would not know of the holds that its successor has made. With a long lease, only the shard itself can notice. */
    @Test
    void anInstanceThatHasLostItsLeaseSendsNoFurtherBatch() throws Exception {
        RelayProcess former = relay("former", "lease.duration.ms", "3600000");
        UUID first = outbox.insert(OutboxRow.of("lost"));
        topics.await("outbox.event.lost", first, SOON);
        awaitPublished();

        outbox.execute("UPDATE outbox_shard SET owner = 'successor', epoch = epoch + 1");
        outbox.insert(OutboxRow.of("lost"));

        await().atMost(SOON).until(() -> former.metric("outbox_relay_interruptions_total") > 0 || unpublished() == 0);
        assertThat(topics.idsOf("outbox.event.lost")).containsExactly(first);
        former.stop();
        outbox.execute("TRUNCATE outbox; UPDATE outbox_shard SET owner = NULL");
    }

    @Test
    void theNoteOfATransactionalPredecessorWithoutAnIdIsSettled() throws Exception {
        // As 0.11.0 has left it, which named its groups by shard alone.
        outbox.execute("UPDATE outbox_shard SET installation = '', epoch = epoch + 1");
        UUID event = outbox.insert(OutboxRow.of("noted"));
        try (Connection blocker = outbox.connect();
                Statement statement = blocker.createStatement()) {
            blocker.setAutoCommit(false);
            statement.execute("SELECT FROM outbox WHERE id = '" + event + "' FOR UPDATE");
            RelayProcess dying = stack.relay("transactional", Map.of());
            topics.await("outbox.event.noted", event, SOON);
            dying.kill();
            outbox.execute(
                    "SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity WHERE usename = 'outbox_relay'");
        }
        outbox.execute("UPDATE outbox_shard SET installation = NULL");

        relay("successor").awaitReady().awaitMetric("outbox_relay_recovered_total", 1);

        UUID follower = outbox.insert(OutboxRow.of("noted"));
        topics.await("outbox.event.noted", follower, SOON);
        assertThat(topics.idsOf("outbox.event.noted")).containsExactly(event, follower);
    }

    private static RelayProcess relay(String name, String... keysAndValues) throws Exception {
        Map<String, String> options =
                new HashMap<>(Map.of("delivery.guarantee", "at-least-once", "retry.interval.min.ms", "100"));
        for (int i = 0; i < keysAndValues.length; i += 2) {
            options.put(keysAndValues[i], keysAndValues[i + 1]);
        }
        return stack.relay(name, options);
    }

    private static void awaitPublished() {
        await().atMost(SOON).until(() -> unpublished() == 0);
    }

    private static long unpublished() throws SQLException {
        return stack.number("SELECT count(*) FROM outbox WHERE published_at IS NULL");
    }
}
