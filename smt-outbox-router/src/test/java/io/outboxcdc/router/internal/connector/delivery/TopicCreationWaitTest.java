package io.outboxcdc.router.internal.connector.delivery;

import org.apache.kafka.common.KafkaException;
import org.junit.jupiter.api.Test;

import java.lang.reflect.InvocationTargetException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class TopicCreationWaitTest {

    private final List<Duration> pauses = new ArrayList<>();

    @Test
    void waitsUntilTheBrokerIsBack() {
        new TopicCreationWait(topic -> pauses.size() < 3, Map.of(), pauses::add).await("order");

        assertThat(pauses).hasSize(3);
    }

    @Test
    void leavesALastingRefusalToConnect() {
        new TopicCreationWait(topic -> true, Map.of(), pauses::add).await("order");

        assertThat(pauses).hasSize(TopicCreationWait.MAX_PAUSES);
    }

    @Test
    void endsWhenTheTaskStops() {
        new TopicCreationWait(topic -> true, Map.of(), delay -> !pauses.add(delay)).await("order");

        assertThat(pauses).hasSize(1);
    }

    @Test
    void aFailedCommitFailsTheTask() {
        KafkaException fenced = new KafkaException("fenced");
        TopicCreationWait wait = new TopicCreationWait(topic -> true, Map.of(), delay -> {
            throw new InvocationTargetException(fenced);
        });

        assertThatThrownBy(() -> wait.await("order")).hasRootCause(fenced);
    }

    @Test
    void asksForTheReplicationFactorOfTheFirstMatchingGroup() {
        Map<String, String> connector = Map.of(
                "topic.creation.default.replication.factor", "3",
                "topic.creation.groups", "inherits , small",
                "topic.creation.inherits.include", "log\\.audit",
                "topic.creation.small.include", "trace, log\\..*",
                "topic.creation.small.exclude", "log\\.billing",
                "topic.creation.small.replication.factor", " 2");
        List<Integer> asked = new ArrayList<>();
        TopicCreationWait wait =
                new TopicCreationWait(topic -> !asked.add((int) topic.replicationFactor()), connector, pauses::add);

        List.of("order", "trace", "log.web", "log.billing", "log.audit").forEach(wait::await);

        assertThat(asked).containsExactly(3, 2, 2, 3, 3);
    }
}
