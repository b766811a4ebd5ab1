package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.sql.internal.task.TopicPlan;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.Test;

import java.lang.reflect.InvocationTargetException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class TopicCreationTest {

    private static final TopicPlan ORDERS = TopicPlan.of(Map.of(), "order", TopicPlan.Kind.EVENTS);

    private final List<Duration> pauses = new ArrayList<>();

    @Test
    void waitsUntilTheBrokerIsBack() {
        assertThat(new TopicCreation(lacksBrokersFor(3), pauses::add).create(ORDERS))
                .isTrue();

        assertThat(pauses).hasSize(3);
    }

    @Test
    void leavesALastingRefusalToConnect() {
        assertThat(new TopicCreation(lacksBrokersFor(1_000), pauses::add).create(ORDERS))
                .isFalse();

        assertThat(pauses).hasSize(TopicCreation.MAX_PAUSES);
    }

    @Test
    void aLoginThatMayNotCreateTopicsDoesNotWait() {
        TopicCreation.Request denied = plan -> {
            throw new ExecutionException(new TopicAuthorizationException("denied"));
        };

        assertThat(new TopicCreation(denied, pauses::add).create(ORDERS)).isFalse();

        assertThat(pauses).isEmpty();
    }

    @Test
    void endsWhenTheTaskStops() {
        assertThat(new TopicCreation(lacksBrokersFor(1_000), delay -> !pauses.add(delay)).create(ORDERS))
                .isFalse();

        assertThat(pauses).hasSize(1);
    }

    @Test
    void aFailedCommitFailsTheTask() {
        KafkaException fenced = new KafkaException("fenced");
        TopicCreation creation = new TopicCreation(lacksBrokersFor(1), delay -> {
            throw new InvocationTargetException(fenced);
        });

        assertThatThrownBy(() -> creation.create(ORDERS)).hasRootCause(fenced);
    }

    @Test
    void aTopicGetsTheReplicationFactorOfTheFirstMatchingGroup() {
        Map<String, String> connector = Map.of(
                "topic.creation.default.replication.factor", "3",
                "topic.creation.groups", "inherits , small",
                "topic.creation.inherits.include", "log\\.audit",
                "topic.creation.small.include", "trace, log\\..*",
                "topic.creation.small.exclude", "log\\.billing",
                "topic.creation.small.replication.factor", " 2");

        assertThat(Stream.of("order", "trace", "log.web", "log.billing", "log.audit"))
                .extracting(name -> TopicPlan.of(connector, name, TopicPlan.Kind.EVENTS)
                        .chosen()
                        .get(TopicPlan.REPLICAS))
                .containsExactly("3", "2", "2", "3", "3");
    }

    private TopicCreation.Request lacksBrokersFor(int attempts) {
        return plan -> {
            if (pauses.size() < attempts) {
                throw new ExecutionException(new InvalidReplicationFactorException("a broker is shutting down"));
            }
        };
    }
}
