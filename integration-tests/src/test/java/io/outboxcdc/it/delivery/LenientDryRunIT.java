package io.outboxcdc.it.delivery;

import io.outboxcdc.it.fixture.OnSharedPipeline;
import io.outboxcdc.router.internal.kafka.TopicCreator;
import io.outboxcdc.sql.internal.task.TopicPlan;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import static io.outboxcdc.it.fixture.TestStacks.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** The task and the relay create topics on one broker that, like Redpanda, counts its nodes only in the real request. */
@Tag("full")
class LenientDryRunIT extends OnSharedPipeline {

    @Test
    void aTopicGetsTheReplicasThatExistAndKeepsItsDefaults() throws Exception {
        create(TopicPlan.of(Map.of(), "letters", TopicPlan.Kind.DEAD_LETTERS));

        await().atMost(SOON).until(() -> topics.names().contains("letters"));
        assertThat(kafka().partitions("letters"))
                .singleElement()
                .satisfies(partition -> assertThat(partition.replicas()).hasSize(1));
        assertThat(kafka().setting("letters", "retention.ms")).isEqualTo("-1");
    }

    @Test
    void aChosenNumberOfReplicasIsNotLowered() {
        TopicPlan plan = new TopicPlan("chosen", Map.of(TopicPlan.REPLICAS, "3"), Map.of());

        assertThatThrownBy(() -> create(plan)).hasCauseInstanceOf(InvalidReplicationFactorException.class);
    }

    private static void create(TopicPlan plan) throws Exception {
        try (Admin real = kafka().admin()) {
            InvocationHandler lenient = (_, method, arguments) -> {
                if (method.getName().equals("createTopics")
                        && arguments[1] instanceof CreateTopicsOptions options
                        && options.shouldValidateOnly()) {
                    return real.createTopics(
                            List.of(new NewTopic(plan.name(), Optional.empty(), Optional.empty())), options);
                }
                return method.invoke(real, arguments);
            };
            Admin admin =
                    (Admin) Proxy.newProxyInstance(Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, lenient);
            new TopicCreator(admin, SOON).create(plan);
        }
    }
}
