package io.outboxcdc.health.state;

import io.outboxcdc.pipeline.model.ExpectedSlot;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

import static io.outboxcdc.health.state.SampleBuilder.MB;
import static io.outboxcdc.health.state.SampleBuilder.NOW;
import static io.outboxcdc.health.state.SampleBuilder.healthy;
import static org.assertj.core.api.Assertions.assertThat;

/** A client that fails in a loop gets the same advice and forecast, whether or not a sample finds its walsender decoding. */
class ReconnectingClientTest {

    private static final StateDecision DECISION = new StateDecision(Thresholds.USUAL);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theAdviceHasTheStatementThatDropsTheSlot(boolean decoding) {
        StateFinding found = DECISION.of(stalled(NOW, decoding, Reconnections.LOOP));

        assertThat(found.state()).isEqualTo(SlotState.STALLED_DOWNSTREAM);
        assertThat(found.next()).contains("pg_drop_replication_slot('outbox')");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theSlotGrowsAtTheWriteRate(boolean decoding) {
        assertThat(growthAfterAMinute(decoding, Reconnections.LOOP)).isEqualTo((double) MB);
    }

    @Test
    void aClientThatHasOnlyRestartedMayWaitForDecoding() {
        StateFinding found = DECISION.of(stalled(NOW, true, Reconnections.LOOP - 1));

        assertThat(found.cause()).contains(ConnectorCauses.DECODING);
        assertThat(found.next()).doesNotContain("pg_drop_replication_slot");
        assertThat(growthAfterAMinute(true, Reconnections.LOOP - 1)).isZero();
    }

    /** The server writes 1 MB per second. With {@code decoding}, every fourth sample finds the walsender busy. */
    private static double growthAfterAMinute(boolean decoding, int reconnections) {
        Growth growth = new Growth(Thresholds.USUAL, Duration.ofSeconds(5));
        TimeSeries heads = new TimeSeries(0);
        double rate = 0;
        for (int second = 0; second <= 60; second += 5) {
            Instant now = NOW.plusSeconds(second);
            heads.add(now.toEpochMilli(), second * MB);
            Observation sample = stalled(now, decoding && second % 20 == 10, reconnections);
            rate = growth.after(sample, DECISION.of(sample).state(), NOW, Growth.Ages.NONE, heads);
        }
        return rate;
    }

    private static Observation stalled(Instant now, boolean decoding, int reconnections) {
        Observation base = healthy()
                .unconfirmed(MB)
                .unsent(1)
                .standstill(Duration.ofHours(1))
                .build();
        return new Observation(
                now,
                ExpectedSlot.discovered("shop", "outbox"),
                base.server(),
                new ConnectorView.NotWatched(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                decoding,
                base.lag(),
                base.memory(),
                base.cadence(),
                Optional.empty(),
                new Retention(Retention.Level.COSTLY, MB, 3600, 0),
                reconnections,
                Optional.empty());
    }
}
