package io.outboxcdc.router.internal.kafka;

import io.outboxcdc.router.internal.smt.topic.TopicCatalog;
import io.outboxcdc.router.internal.smt.topic.TopicLimits;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class BatchGrowthTest {

    private static final int RECORD = 1_000;

    private TopicLimits cached = limits(1 << 20);
    private TopicLimits fresh = TopicLimits.UNKNOWN;
    private final BatchGrowth growth = new BatchGrowth(
            new TopicCatalog() {
                @Override
                public TopicLimits limits(String topic) {
                    return cached;
                }

                @Override
                public TopicLimits freshLimits(String topic) {
                    cached = fresh;
                    return fresh;
                }
            },
            1 << 20);

    @Test
    void onlyThePartitionWithABacklogGetsLargeBatches() {
        assertThat(send("hot", 0, 101)).isEqualTo(100 * RECORD);
        assertThat(send("hot", 1, 1)).isZero();
        assertThat(send("quiet", 0, 1)).isZero();
    }

    @Test
    void recordsWithoutAKeyShareThePartitions() {
        assertThat(send("hot", null, 1_010)).isEqualTo(100 * RECORD);
    }

    @ParameterizedTest
    @CsvSource({"65536, 31744", "10000000, 523264", "2147483647, 0"})
    void twoBatchesFitTheKnownLimits(int topicLimit, int largest) {
        cached = limits(topicLimit);

        assertThat(send("hot", 0, 2_000)).isEqualTo(largest);
    }

    @Test
    void aLoweredLimitAppliesAtOnce() {
        send("hot", 0, 2_000);
        cached = limits(65_536);

        assertThat(send("hot", 0, 100)).isEqualTo(31_744);
    }

    @Test
    void aNewTopicDoesNotWaitForTheCatalogToExpire() {
        cached = TopicLimits.UNKNOWN;
        fresh = limits(1 << 20);

        assertThat(send("new", 0, 500)).isGreaterThan(100 * RECORD);
    }

    @Test
    void aBurstStartsAtTheSizeOfTheLastOneOnly() {
        send("hot", 0, 100);
        growth.backlogOf(record("hot", 0)).remove(100 * RECORD);
        assertThat(send("hot", 0, 1)).isEqualTo(100 * RECORD);

        growth.backlogOf(record("hot", 0)).remove(RECORD);
        assertThat(send("hot", 0, 1)).isEqualTo(RECORD);
    }

    /** Returns the batch size for the last record. */
    private int send(String topic, @Nullable Integer partition, int records) {
        int size = 0;
        for (int i = 0; i < records; i++) {
            growth.update(topic);
            size = growth.backlogOf(record(topic, partition)).add(RECORD);
        }
        return size;
    }

    private static ProducerRecord<byte[], byte[]> record(String topic, @Nullable Integer partition) {
        return new ProducerRecord<>(topic, partition, null, new byte[RECORD]);
    }

    private static TopicLimits limits(int maxMessageBytes) {
        return new TopicLimits(maxMessageBytes, 10, false, Long.MAX_VALUE, Long.MAX_VALUE);
    }
}
