package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.it.fixture.TestHome;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.stack.OutboxPipeline;
import io.outboxcdc.stack.StackSize;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Set;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** An outage excuses a stalled write, so a broker's absence must count as one only where it blocks writes. */
@Tag("full")
class TopicHealthIT {

    @Test
    void aReplicaOutOfSyncIsAnOutageOnlyBelowTheMinimum() throws Exception {
        try (OutboxPipeline pipeline =
                        TestStacks.startWithoutConnector(TestHome.options().withSize(new StackSize(3, 1)));
                Admin admin = TestStacks.admin(pipeline.stack().bootstrapServers())) {
            admin.createTopics(List.of(topic("two", 2), topic("three", 3)))
                    .all()
                    .get();
            await().atMost(SOON).until(() -> isWritable(admin, "three"));

            pipeline.stack().brokers().get(2).stop();

            await().atMost(SOON).until(() -> isWritable(admin, "two") && !isWritable(admin, "three"));
            assertThat(admin.describeTopics(List.of("two")).allTopicNames().get())
                    .allSatisfy((_, two) ->
                            assertThat(two.partitions().getFirst().isr()).hasSize(2));
        }
    }

    private static NewTopic topic(String name, int minInSync) {
        return new NewTopic(name, 1, (short) 3).configs(Map.of("min.insync.replicas", String.valueOf(minInSync)));
    }

    private static boolean isWritable(Admin admin, String topic) {
        TopicHealth health = TopicHealth.read(admin, Set.of(topic));
        return health.available() && !health.missing().contains(topic);
    }
}
