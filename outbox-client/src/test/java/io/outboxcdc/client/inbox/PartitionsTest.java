package io.outboxcdc.client.inbox;

import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;

class PartitionsTest {

    private static final TopicPartition KEPT = new TopicPartition("orders", 0);
    private static final TopicPartition LOST = new TopicPartition("orders", 1);

    /** As Kafka's client does it in the newer group protocol, on a thread of its own. */
    private static final class LosingConsumer extends MockConsumer<byte[], byte[]> {

        LosingConsumer() {
            super("earliest");
            assign(List.of(KEPT));
            updateBeginningOffsets(Map.of(KEPT, 0L));
        }

        @Override
        public synchronized Set<TopicPartition> assignment() {
            return Set.of(KEPT, LOST);
        }
    }

    /** A rebalance must not stop the consumer. */
    @Test
    void aPartitionRevokedWhilePausedIsOmitted() {
        try (LosingConsumer kafka = new LosingConsumer()) {
            Partitions partitions = new Partitions(kafka, "test");

            partitions.poll(Duration.ZERO, true);
            assertThat(kafka.paused()).containsExactly(KEPT);

            partitions.poll(Duration.ZERO, false);
            assertThat(kafka.paused()).isEmpty();
        }
    }
}
