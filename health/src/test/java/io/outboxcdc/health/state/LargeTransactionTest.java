package io.outboxcdc.health.state;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.Optional;

import static io.outboxcdc.health.state.SampleBuilder.healthy;
import static org.assertj.core.api.Assertions.assertThat;

/** A walsender that is busy decoding must not be taken for a faulty connector, nor the reverse. */
class LargeTransactionTest {

    private static final StateDecision DECISION = new StateDecision(Thresholds.USUAL);

    @ParameterizedTest
    @ValueSource(strings = {"", "ReorderBufferRead", "WALRead", "WalRead"})
    void aBusyWalsenderThatStaysAtOneRecordIsDecodingEvenWithoutSpillStatistics(String event) {
        SlotFacts slot = (event.isEmpty() ? healthy() : healthy().waitEvent(event))
                .unsent(100)
                .slot();

        assertThat(slot.isBeingDecoded(slot.walsender().orElseThrow().sent(), 0))
                .isTrue();
        assertThat(slot.isBeingDecoded(Optional.empty(), 0)).isFalse();
    }

    @Test
    void repliesThatTheServerHasNotReadAreNoHungClient() {
        StateFinding found = DECISION.of(stalled().replyAge(31).build());

        assertThat(found.state()).isEqualTo(SlotState.STALLED_DOWNSTREAM);
        assertThat(found.cause()).contains(ConnectorCauses.DECODING);
    }

    @Test
    void theCauseIsNamedBeforeTheDelayCountsAsAStall() {
        StateFinding found =
                DECISION.of(healthy().unconfirmed(1).lag(20).beingDecoded().build());

        assertThat(found.state()).isEqualTo(SlotState.CATCHING_UP);
        assertThat(found.cause()).contains(ConnectorCauses.DECODING);
    }

    @ParameterizedTest
    @ValueSource(strings = {"WalSenderWaitForWal", "WalSenderWriteData"})
    void spillFilesDoNotExcuseTheConnectorWhileTheWalsenderWaits(String event) {
        SampleBuilder waiting = stalled().waitEvent(event);

        assertThat(DECISION.of(waiting.build()).cause()).doesNotContain(ConnectorCauses.DECODING);
        assertThat(DECISION.of(waiting.replyAge(31).build()).state()).isEqualTo(SlotState.HUNG_CLIENT);
    }

    private static SampleBuilder stalled() {
        return healthy().unconfirmed(1).standstill(Duration.ofMinutes(1)).beingDecoded();
    }
}
