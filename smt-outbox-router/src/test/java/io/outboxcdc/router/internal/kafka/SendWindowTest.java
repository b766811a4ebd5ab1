package io.outboxcdc.router.internal.kafka;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.concurrent.atomic.AtomicInteger;

import static org.assertj.core.api.Assertions.assertThat;

class SendWindowTest {

    @ParameterizedTest
    @CsvSource({"4096, 1, 400, 20971", "512, 10, 400, 2094", "512, 10, 20000000, 1"})
    void aSendWaitsAtTheLimitOfTheBufferOrTheHeap(long heapMegabytes, int tasks, int recordBytes, int fitting)
            throws InterruptedException {
        SendWindow window = new SendWindow(32 << 20, heapMegabytes << 20, () -> tasks);
        AtomicInteger weight = new AtomicInteger();
        AtomicInteger entered = new AtomicInteger();
        Thread task = new Thread(() -> {
            while (entered.get() <= fitting) {
                weight.set(window.enter(recordBytes));
                entered.incrementAndGet();
            }
        });

        task.start();
        while (task.isAlive() && task.getState() != Thread.State.WAITING) {
            task.join(1);
        }
        assertThat(entered).hasValue(fitting);

        window.leave(weight.get());
        task.join();
        assertThat(entered).hasValue(fitting + 1);
    }
}
