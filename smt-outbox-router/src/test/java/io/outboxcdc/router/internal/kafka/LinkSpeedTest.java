package io.outboxcdc.router.internal.kafka;

import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

class LinkSpeedTest {

    private static final int MAX_REQUEST = 1 << 20;

    private double bytesPerMilli;
    private int readingsWithoutAnswer;
    private final LinkSpeed link = new LinkSpeed(
            () -> readingsWithoutAnswer-- > 0 ? Double.NaN : bytesPerMilli,
            new ProducerConfig(Map.of(
                    "bootstrap.servers", "localhost:9092",
                    "key.serializer", ByteArraySerializer.class,
                    "value.serializer", ByteArraySerializer.class)));

    @ParameterizedTest
    @CsvSource({"NaN, 3, 0", "20, 1, 200000", "20, 10, 20000", "105, 300, 1048576", "Infinity, 300, 1048576"})
    void aRequestTakesAtMostAThirdOfItsTimeout(double rate, int partitions, int largest) {
        bytesPerMilli = rate;

        assertThat(link.limit(MAX_REQUEST, 100, partitions)).isEqualTo(largest);
    }

    @ParameterizedTest
    @CsvSource({"100000, 5, 100000", "100000, 1000, 0", "10000, 1, 0"})
    void onlyABatchThatWouldGrowWaitsBrieflyForTheFirstAnswer(int wanted, int readings, int size) {
        bytesPerMilli = 1_000;
        readingsWithoutAnswer = readings;

        assertThat(link.limit(wanted, 100, 1)).isEqualTo(size);
    }

    @Test
    void theLimitFollowsTheLinkWithinOneDefaultBatch() {
        bytesPerMilli = 1_000;
        assertThat(link.limit(MAX_REQUEST, 16_384, 1)).isEqualTo(MAX_REQUEST);

        bytesPerMilli = 1;

        assertThat(link.limit(MAX_REQUEST, 100, 1)).isEqualTo(10_000);
    }
}
