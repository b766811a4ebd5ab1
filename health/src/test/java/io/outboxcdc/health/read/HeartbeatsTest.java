package io.outboxcdc.health.read;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;

import static org.assertj.core.api.Assertions.assertThat;

class HeartbeatsTest {

    private final Heartbeats heartbeats = new Heartbeats();

    /** A timestamp from a fast clock must not hide that heartbeats have stopped. */
    @Test
    void theLastRecordCountsAlsoWhenAnEarlierOneHasALaterTime() {
        add(0, "{\"ts_ms\": 7200000}");
        add(1, "{\"payload\": {\"ts_ms\": 5000}}");

        assertThat(heartbeats.newest("shop")).contains(Instant.ofEpochSecond(5));
        assertThat(heartbeats.newest("stock")).isEmpty();
    }

    private void add(long offset, String value) {
        heartbeats.add(
                new ConsumerRecord<>("beats", 0, offset, new byte[0], value.getBytes(StandardCharsets.UTF_8)),
                List.of("shop"));
    }
}
