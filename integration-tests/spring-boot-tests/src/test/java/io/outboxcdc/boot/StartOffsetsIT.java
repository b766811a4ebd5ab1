package io.outboxcdc.boot;

import io.outboxcdc.client.inbox.InboxConsumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.annotation.TopicPartition;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.messaging.handler.annotation.Header;

import java.sql.PreparedStatement;
import java.util.Map;
import java.util.stream.IntStream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** With auto.offset.reset=latest, a group skips only what a topic held when the group first subscribed to it. */
@Tag("full")
class StartOffsetsIT extends ListenerFixture {

    private static final String[] LATEST = {
        "spring.kafka.consumer.auto-offset-reset=latest", "spring.kafka.consumer.properties.metadata.max.age.ms=300"
    };

    static class Orders extends Recording {
        @KafkaListener(topicPattern = TOPIC + ".*", containerFactory = INBOX, concurrency = "2")
        void on(Unannotated event, @Header("eventType") String type) {
            effect(event.item());
        }
    }

    static class AssignedOrders extends Recording {
        @KafkaListener(topicPartitions = @TopicPartition(topic = TOPIC, partitions = "0"), containerFactory = INBOX)
        void on(OrderPlaced event) {
            effect(event.item());
        }
    }

    static class LaterOrders extends Recording {
        @KafkaListener(
                topics = {TOPIC, TOPIC + "-later"},
                containerFactory = INBOX)
        void on(Unannotated event, @Header("eventType") String type) {
            effect(event.item());
        }
    }

    @Test
    void aListenerWaitsForItsTopicInsteadOfCreatingIt() throws Exception {
        start(LaterOrders.class);
        place("k", "first");
        awaitEffects("first");
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
            assertThat(admin.listTopics().names().get()).doesNotContain(topic + "-later");
        }

        placeIn(topic + "-later", 0, "later");

        awaitEffects("first", "later");
    }

    @Test
    @Tag("ci")
    void aListenerReadsNewPartitionsAndTopicsFromTheirStart(CapturedOutput log) {
        fillPartitions(3);
        start(Orders.class, LATEST);
        awaitOffsets(3);

        KafkaListenerEndpointRegistry listeners = context.getBean(KafkaListenerEndpointRegistry.class);
        listeners.stop();
        grow(5);
        placeIn(topic, 2, "in an idle partition");
        placeIn(topic, 4, "while stopped");
        listeners.start();
        awaitInAnyOrder("in an idle partition", "while stopped");

        grow(6);
        placeIn(topic, 5, "while running");
        placeIn(topic + "-new", 0, "in a new topic");
        awaitInAnyOrder("in an idle partition", "while stopped", "while running", "in a new topic");
        assertThat(log).contains("INBOX_STARTS_AT_END");
    }

    @Test
    void aListenerWithAssignedPartitionsStartsAtTheEnd() {
        prepare();
        place("k", "old");
        start(AssignedOrders.class, LATEST);
        awaitOffsets(1);

        place("k", "new");

        awaitEffects("new");
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void inboxConsumerReadsANewPartitionFromItsStart(String protocol) {
        assumeTrue(HAS_INBOX_CONSUMER);
        fillPartitions(2);
        try (InboxConsumer consumer = InboxConsumer.builder(
                        topic, new DriverManagerDataSource(url), (connection, message) -> {
                            try (PreparedStatement insert =
                                    connection.prepareStatement("INSERT INTO effect VALUES (?)")) {
                                insert.setString(1, message.keyText().orElseThrow());
                                insert.execute();
                            }
                        })
                .kafka(Map.of(
                        "bootstrap.servers",
                        servers,
                        "auto.offset.reset",
                        "latest",
                        "metadata.max.age.ms",
                        "300",
                        "group.protocol",
                        protocol))
                .topics(topic)
                .build()) {
            start(Application.class);
            new Thread(consumer).start();
            awaitOffsets(2);

            grow(3);
            placeIn(topic, 2, "new");

            awaitEffects("new");
        }
    }

    private void fillPartitions(int partitions) {
        prepare();
        grow(partitions);
        IntStream.range(0, partitions).forEach(partition -> placeIn(topic, partition, "old"));
    }

    private void grow(int partitions) {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
            assertThat(admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(partitions)))
                            .all())
                    .succeedsWithin(Program.PATIENCE);
        }
    }

    private void awaitOffsets(int partitions) {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
            eventually(() -> assertThat(admin.listConsumerGroupOffsets(topic)
                            .partitionsToOffsetAndMetadata()
                            .get())
                    .hasSize(partitions));
        }
    }

    private void awaitInAnyOrder(String... effects) {
        eventually(() -> assertThat(column("SELECT text FROM effect")).containsExactlyInAnyOrder(effects));
    }
}
