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
    private final LinkSpeed link = new LinkSpeed(
            () -> bytesPerMilli,
            new ProducerConfig(Map.of(
                    "bootstrap.servers", "localhost:9092",
                    "key.serializer", ByteArraySerializer.class,
                    "value.serializer", ByteArraySerializer.class)));

    @ParameterizedTest
    @CsvSource({"NaN, 3, 0", "20, 1, 200000", "20, 10, 20000", "105, 300, 1048576", "Infinity, 300, 1048576"})
    void aRequestTakesAtMostAThirdOfItsTimeout(double rate, int partitions, int largest) {
        bytesPerMilli = rate;

        assertThat(link.largestBatch(100, partitions)).isEqualTo(largest);
    }

    @Test
    void theLimitFollowsTheLinkWithinOneDefaultBatch() {
        bytesPerMilli = 1_000;
        assertThat(link.largestBatch(16_384, 1)).isEqualTo(MAX_REQUEST);

        bytesPerMilli = 1;

        assertThat(link.largestBatch(100, 1)).isEqualTo(10_000);
    }
}
