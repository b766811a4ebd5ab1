package io.outboxcdc.router.internal.connector.delivery;

import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;

import static org.assertj.core.api.Assertions.assertThat;

class PromptFlushTest {

    @ParameterizedTest
    @CsvSource({"'', true", "0, false", "5, false", "50, false"})
    void onlyKafkasDefaultLingerIsCutShort(String linger, boolean needed) {
        Map<String, Object> settings = new HashMap<>(Map.of(
                "bootstrap.servers", "localhost:9092",
                "key.serializer", ByteArraySerializer.class,
                "value.serializer", ByteArraySerializer.class));
        if (!linger.isEmpty()) {
            settings.put("linger.ms", linger);
        }

        assertThat(PromptFlush.isNeeded(new ProducerConfig(settings))).isEqualTo(needed);
    }

    @Test
    void requestsDoNotPileUpWhileKafkaBlocksAFlush() {
        Queue<Runnable> waiting = new ArrayDeque<>();
        AtomicInteger flushes = new AtomicInteger();
        PromptFlush flush = new PromptFlush(flushes::incrementAndGet, waiting::add);

        flush.request();
        flush.request();
        assertThat(waiting).hasSize(1);
        assertThat(flushes).hasValue(0);

        waiting.remove().run();
        flush.request();
        assertThat(waiting).hasSize(1);
        assertThat(flushes).hasValue(1);
    }
}
