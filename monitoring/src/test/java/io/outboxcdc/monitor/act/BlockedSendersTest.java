package io.outboxcdc.monitor.act;

import io.outboxcdc.health.state.Observation;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import static io.outboxcdc.health.state.SampleBuilder.NOW;
import static io.outboxcdc.health.state.SampleBuilder.healthy;
import static org.assertj.core.api.Assertions.assertThat;

class BlockedSendersTest {

    private final BlockedSenders senders = new BlockedSenders(Map.of());

    @Test
    void aStalledTaskHasTimeToDisconnectByItselfAtEachStall() {
        assertThat(terminations(0, 50)).isEmpty();
        assertThat(senders.due(NOW.plusSeconds(50), healthy().build())).isEmpty();
        assertThat(terminations(51, 100)).isEmpty();
    }

    @Test
    void aSenderThatStaysBlockedIsEndedOnceAMinute() {
        assertThat(terminations(0, 150)).containsExactly(61, 122);
    }

    private List<Integer> terminations(int fromSecond, int toSecond) {
        Observation blocked = healthy().blocksCheckpoints().build();
        return IntStream.range(fromSecond, toSecond)
                .filter(second -> senders.due(NOW.plusSeconds(second), blocked).isPresent())
                .boxed()
                .toList();
    }
}
