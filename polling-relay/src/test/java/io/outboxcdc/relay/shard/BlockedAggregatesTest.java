package io.outboxcdc.relay.shard;

import io.outboxcdc.relay.core.AggregateKey;
import io.outboxcdc.sql.internal.Backoff;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

import static org.assertj.core.api.Assertions.assertThat;

class BlockedAggregatesTest {

    private static final Instant NOW = Instant.parse("2026-01-31T12:00:00Z");
    private static final AggregateKey ONE = new AggregateKey("order", "1");
    private static final AggregateKey TWO = new AggregateKey("order", "2");

    private final BlockedAggregates blocked =
            new BlockedAggregates(new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(60)));

    @Test
    void aBlockedAggregateWaitsLongerEachTimeUpToTheLongest() {
        blocked.block(ONE, 1, 1, NOW);
        assertThat(due(NOW)).isEmpty();
        assertThat(due(NOW.plusSeconds(1))).containsExactly(ONE);

        blocked.block(ONE, 1, 4, NOW);
        assertThat(due(NOW.plusMillis(7_999))).isEmpty();
        assertThat(due(NOW.plusSeconds(8))).containsExactly(ONE);

        blocked.block(ONE, 1, Integer.MAX_VALUE, NOW);
        assertThat(due(NOW.plusSeconds(59))).isEmpty();
        assertThat(due(NOW.plusSeconds(60))).containsExactly(ONE);
    }

    @Test
    void aDueAggregateStaysOutOfPollsUntilItIsReleased() {
        blocked.block(ONE, 1, 1, NOW);

        assertThat(due(NOW.plusSeconds(5))).containsExactly(ONE);
        assertThat(blocked.all()).containsExactly(ONE);
        blocked.release(ONE);
        assertThat(blocked.all()).isEmpty();
    }

    @Test
    void anEventThatWasNeverSentPrecedesRetriesAndARetryThatWasNotSentKeepsItsPlace() {
        blocked.block(ONE, 1, 1, NOW);
        blocked.postpone(ONE, 1, NOW.plusSeconds(2));
        blocked.postpone(TWO, 2, NOW.plusSeconds(3));

        assertThat(due(NOW.plusSeconds(3))).containsExactly(TWO, ONE);
        assertThat(blocked.due(NOW.plusSeconds(3), 1)).hasSize(1);
    }

    @Test
    void noRetryIsDueDuringAPause() {
        blocked.postpone(ONE, 1, NOW);

        blocked.pauseRetries(NOW, Duration.ofSeconds(4));

        assertThat(due(NOW.plusSeconds(3))).isEmpty();
        assertThat(due(NOW.plusSeconds(4))).containsExactly(ONE);
    }

    @Test
    void aClockThatIsSetBackBlocksNoAggregateForLongerThanTheLongestWait() {
        blocked.block(ONE, 1, Integer.MAX_VALUE, NOW);
        blocked.pauseRetries(NOW, Duration.ofSeconds(4));

        assertThat(due(NOW)).isEmpty();
        assertThat(due(NOW.minusSeconds(3_600))).containsExactly(ONE);
    }

    private List<AggregateKey> due(Instant now) {
        return blocked.due(now, 10).stream()
                .map(BlockedAggregates.Retry::aggregate)
                .toList();
    }
}
