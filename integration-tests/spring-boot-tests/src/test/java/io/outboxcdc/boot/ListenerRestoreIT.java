package io.outboxcdc.boot;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.annotation.TopicPartition;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;

import java.util.stream.Collectors;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/** The listener's database is restored to an earlier state, while Kafka keeps the group's offsets. */
@Tag("full")
class ListenerRestoreIT extends ListenerFixture {

    static class Orders extends Recording {

        @KafkaListener(topics = TOPIC, containerFactory = INBOX)
        void on(OrderPlaced event) {
            effect(event.item());
        }
    }

    static class AssignedOrders extends Recording {

        @KafkaListener(topicPartitions = @TopicPartition(topic = TOPIC, partitions = "0"), containerFactory = INBOX)
        void on(OrderPlaced event) {
            effect(event.item());
        }
    }

    @ParameterizedTest
    @CsvSource({"false, 0", "true, 0", "false, 2"})
    void lostEffectsAreRepeatedInOrderWhetherTheListenerWasBusyIdleOrStopped(
            boolean assigned, int workers, CapturedOutput log) {
        start(assigned ? AssignedOrders.class : Orders.class, "outbox.inbox.workers=" + workers);
        place("k", "a");
        awaitEffects("a");
        onEachTable("CREATE TABLE %1$s_backup AS TABLE %1$s");
        place("k", "b");
        awaitEffects("a", "b");

        restore();
        place("k", "c");
        awaitEffects("a", "b", "c");

        restore();
        awaitEffects("a", "b", "c");

        KafkaListenerEndpointRegistry listeners = context.getBean(KafkaListenerEndpointRegistry.class);
        listeners.stop();
        restore();
        listeners.start();
        awaitEffects("a", "b", "c");

        assertThat(count("failures")).isZero();
        assertThat(count("duplicates")).isZero();
        assertThat(log).contains("INBOX_REWOUND");
    }

    private void restore() {
        onEachTable("DELETE FROM %1$s; INSERT INTO %1$s TABLE %1$s_backup");
    }

    private void onEachTable(String sql) {
        database.execute(
                Stream.of("inbox", "inbox_offset", "effect").map(sql::formatted).collect(Collectors.joining(";")));
    }
}
