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

    private final Set<HeapShare> worker = new HashSet<>();

    @ParameterizedTest
    @ValueSource(longs = {200, 500, 4_000, 100_000})
    void theQueuesOfAHundredTasksFillAnEighthOfTheHeap(long rowBytes) {
        List<HeapShare> tasks = start(100);

        long queued = tasks.stream()
                .mapToLong(task -> (long) (1 / task.usedBy(1, rowBytes)))
                .sum();

        assertThat(queued * (rowBytes + 2048)).isBetween(HEAP / 9, HEAP / 8);
    }

    @Test
    void aTaskGetsItsWholeQueueOnceTheOthersHaveStopped() {
        List<HeapShare> tasks = start(20);
        assertThat(tasks.get(0).usedBy(8192, 8192 * 200)).isGreaterThan(1);

        tasks.subList(1, 20).forEach(HeapShare::close);

        assertThat(tasks.get(0).usedBy(8192, 8192 * 200)).isLessThan(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 10, 16, 100})
    void aFixedLimitLeavesRoomForSixteenTasksOrAllThatRun(int tasks) {
        assertThat(start(tasks).get(0).fixedBytes()).isEqualTo(HEAP / 8 / Math.max(16, tasks));
    }

    private List<HeapShare> start(int tasks) {
        return Stream.generate(() -> new HeapShare(worker, HEAP)).limit(tasks).toList();
    }
}
