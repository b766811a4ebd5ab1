package io.outboxcdc.router.internal.connector.delivery;

import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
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
    void aBlockedFlushHoldsOneThreadAndOneMoreFlushFollowsIt() throws InterruptedException {
        Semaphore acknowledged = new Semaphore(0);
        AtomicInteger flushes = new AtomicInteger();
        List<Thread> threads = new CopyOnWriteArrayList<>();
        Runnable blocking = () -> {
            acknowledged.acquireUninterruptibly();
            flushes.incrementAndGet();
        };

        try (PromptFlush flush = new PromptFlush(blocking, work -> {
            Thread thread = new Thread(work);
            threads.add(thread);
            return thread;
        })) {
            for (int poll = 0; poll < 10; poll++) {
                flush.request();
            }
        }
        acknowledged.release(10);

        assertThat(threads).hasSize(1);
        threads.get(0).join();
        assertThat(flushes).hasValue(2);
    }
}
