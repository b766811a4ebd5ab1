package io.outboxcdc.router.internal.connector.tuning;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

class HeapShareTest {

    private static final long HEAP = 1L << 30;
    private static final long QUEUE_LIMIT = 4 << 20;

    private final Set<HeapShare> worker = new HashSet<>();

    @ParameterizedTest
    @ValueSource(longs = {200, 500, 4_000, 100_000})
    void theQueuesOfAHundredTasksFillAnEighthOfTheHeap(long rowBytes) {
        List<HeapShare> tasks = start(100);

        long queued = tasks.stream()
                .mapToLong(task -> QUEUE_LIMIT / task.weigh(rowBytes))
                .sum();

        assertThat(queued * (rowBytes + 2048)).isBetween(HEAP / 9, HEAP / 8);
    }

    @Test
    void aTaskGetsItsWholeQueueOnceTheOthersHaveStopped() {
        List<HeapShare> tasks = start(20);
        assertThat(tasks.get(0).weigh(200)).isGreaterThan(200);

        tasks.subList(1, 20).forEach(HeapShare::close);

        assertThat(tasks.get(0).weigh(200)).isEqualTo(200);
    }

    private List<HeapShare> start(int tasks) {
        return Stream.generate(() -> new HeapShare(worker, HEAP, QUEUE_LIMIT))
                .limit(tasks)
                .toList();
    }
}
