package io.outboxcdc.monitor.recovery;

import io.outboxcdc.health.state.SlotState;
import org.junit.jupiter.api.Test;

import static io.outboxcdc.health.state.SampleBuilder.healthy;
import static io.outboxcdc.monitor.recovery.RecoveryLoop.awaitsConnector;
import static org.assertj.core.api.Assertions.assertThat;

/** A new monitor waits quietly for its connector, but never while a slot needs a recovery. */
class RecoveryLoopTest {

    @Test
    void anAbsentConnectorAndAnUnreadableDatabaseContinueTheWait() {
        assertThat(awaitsConnector(healthy().inactive().noConnector().build(), SlotState.INACTIVE))
                .isTrue();
        assertThat(awaitsConnector(healthy().noConnector().unreadable("timed out"), SlotState.UNKNOWN))
                .isTrue();
    }

    @Test
    void aMissingSlotAndARunningTaskEndIt() {
        assertThat(awaitsConnector(healthy().slotMissing().noConnector().build(), SlotState.MISSING))
                .isFalse();
        assertThat(awaitsConnector(healthy().build(), SlotState.OK)).isFalse();
    }
}
