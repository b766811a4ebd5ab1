package io.outboxcdc.relay.shard;

import io.outboxcdc.relay.core.AggregateKey;
import io.outboxcdc.sql.internal.Backoff;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;

import static org.assertj.core.api.Assertions.assertThat;

class BlockedAggregatesTest {

    private static final Instant NOW = Instant.parse("2026-01-31T12:00:00Z");
    private static final AggregateKey ONE = new AggregateKey("order", "1");

    @Test
    void aBlockedAggregateWaitsLongerEachTimeUpToTheLongest() {
        BlockedAggregates blocked = new BlockedAggregates(new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(60)));

        blocked.block(ONE, 1, NOW);
        assertThat(blocked.at(NOW)).containsExactly(ONE);
        assertThat(blocked.at(NOW.plusSeconds(1))).isEmpty();

        blocked.block(ONE, 4, NOW);
        assertThat(blocked.at(NOW.plusMillis(7_999))).containsExactly(ONE);
        assertThat(blocked.at(NOW.plusSeconds(8))).isEmpty();

        blocked.block(ONE, Integer.MAX_VALUE, NOW);
        assertThat(blocked.at(NOW.plusSeconds(59))).containsExactly(ONE);
        assertThat(blocked.at(NOW.plusSeconds(60))).isEmpty();
    }

    @Test
    void aClockThatIsSetBackBlocksNoAggregateForLongerThanTheLongestWait() {
        BlockedAggregates blocked = new BlockedAggregates(new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(60)));

        blocked.block(ONE, Integer.MAX_VALUE, NOW);

        assertThat(blocked.at(NOW)).containsExactly(ONE);
        assertThat(blocked.at(NOW.minusSeconds(3_600))).isEmpty();
    }
}
