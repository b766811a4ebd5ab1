package io.outboxcdc.router.internal.connector.tuning;

import io.debezium.config.Configuration;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.pipeline.meters.StreamingMeter;
import io.debezium.pipeline.source.spi.EventMetadataProvider;
import io.debezium.pipeline.spi.OffsetContext;
import io.debezium.spi.schema.DataCollectionId;
import org.apache.kafka.connect.data.Struct;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

import static org.assertj.core.api.Assertions.assertThat;

class SampledMetadataTest {

    @Test
    void debeziumsMeterCountsEveryTransactionWhileItsGaugesFollowSamples() {
        AtomicLong nanos = new AtomicLong();
        StreamingMeter meter = new StreamingMeter(
                new PostgresConnectorConfig(Configuration.from(Map.of("topic.prefix", "outbox"))),
                List::of,
                new SampledMetadata(new FromKey(), nanos::get));
        try {
            IntStream.rangeClosed(1, 100).forEach(key -> meter.onEvent(null, null, key, null));
            assertThat(meter.getSourceEventPosition())
                    .containsEntry("lsn", String.valueOf(SampledMetadata.SAMPLES_PER_WINDOW));

            nanos.addAndGet(Duration.ofMillis(250).toNanos());
            meter.onEvent(null, null, 101, null);

            assertThat(meter.getSourceEventPosition()).containsEntry("lsn", "101");
            assertThat(meter.getNumberOfCommittedTransactions()).isEqualTo(101);
        } finally {
            meter.stop();
        }
    }

    private static final class FromKey implements EventMetadataProvider {

        @Override
        public Instant getEventTimestamp(DataCollectionId source, OffsetContext offset, Object key, Struct value) {
            return Instant.EPOCH;
        }

        @Override
        public Map<String, String> getEventSourcePosition(
                DataCollectionId source, OffsetContext offset, Object key, Struct value) {
            return Map.of("lsn", key.toString());
        }

        @Override
        public String getTransactionId(DataCollectionId source, OffsetContext offset, Object key, Struct value) {
            return key.toString();
        }
    }
}
