package io.outboxcdc.router.internal.connector.tuning;

import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

class BacklogPacerTest {

    private long now = 1_000_000;
    private int queued;
    private long queuedBytes;

    private final BacklogPacer pacer = new BacklogPacer(() -> now);

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "fresh events,                 50,   500,   100,  10",
        "a slow stream that looks old, 60000, 10,   100,  10",
        "a backlog,                    60000, 100,  100, 200",
        "a nearly full batch,          60000, 1000, 100,  60",
        "a nearly full queue,          60000, 100, 10000, 30"
    })
    void theNextPollWaitsOnlyWhileABacklogFillsTheQueue(
            String name, long age, int eventsPerStep, int eventBytes, long expectedMillis) {
        poll(age);
        long start = now;

        do {
            now += 10;
            queued += eventsPerStep;
            queuedBytes += (long) eventsPerStep * eventBytes;
        } while (shouldWait());

        assertThat(now - start).as(name).isEqualTo(expectedMillis);
    }

    @Test
    void theEndOfABacklogIsNotHeldBack() {
        poll(60_000);
        queued = 1000;

        assertThat(shouldWait()).isTrue();
        assertThat(shouldWait()).isFalse();
    }

    @Test
    void aBurstAfterAnEmptyPollIsNotHeldBack() {
        poll(60_000);
        pacer.polled(List.of());
        queued = 1000;

        assertThat(shouldWait()).isFalse();
    }

    private boolean shouldWait() {
        return pacer.shouldWait(queued, Math.max(queued / 8000.0, queuedBytes / 4_000_000.0));
    }

    private void poll(long age) {
        pacer.polled(List.of(new SourceRecord(Map.of(), Map.of("ts_usec", (now - age) * 1000), "topic", null, null)));
    }
}
