package io.outboxcdc.sql.internal.task;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

/** Decides when a former slot is drained, so that a new shard neither overtakes its events nor waits forever. */
class SlotRowTest {
    private static final long CUTOVER = 100;
    private static final Optional<Long> LOST = Optional.empty();

    @Test
    void aRecordedDeliveryDrainsEvenALostSlot() {
        assertThat(SlotRow.isDrained(row(false, CUTOVER), CUTOVER, LOST, false)).isTrue();
        assertThat(SlotRow.isDrained(row(false, CUTOVER - 1), CUTOVER, LOST, true))
                .isFalse();
    }

    @Test
    void aPositionCountsOnlyIfTheSlotWasReadToIt() {
        assertThat(SlotRow.isDrained(row(false, 0), CUTOVER, Optional.of(CUTOVER), true))
                .isTrue();
        assertThat(SlotRow.isDrained(row(false, 0), CUTOVER, Optional.of(CUTOVER), false))
                .isFalse();
        assertThat(SlotRow.isDrained(row(false, 0), CUTOVER, Optional.of(CUTOVER - 1), true))
                .isFalse();
    }

    @Test
    void aPendingReplayIsNeverDrained() {
        assertThat(SlotRow.isDrained(row(true, CUTOVER), CUTOVER, Optional.of(CUTOVER), true))
                .isFalse();
    }

    @Test
    void anUnregisteredSlotIsAwaitedOnlyWhileItCanStillDeliver() {
        assertThat(SlotRow.isDrained(Optional.empty(), CUTOVER, LOST, false)).isTrue();
        assertThat(SlotRow.isDrained(Optional.empty(), CUTOVER, Optional.of(CUTOVER), false))
                .isTrue();
        assertThat(SlotRow.isDrained(Optional.empty(), CUTOVER, Optional.of(CUTOVER - 1), true))
                .isFalse();
    }

    private static Optional<SlotRow> row(boolean replayPending, long delivered) {
        return Optional.of(
                new SlotRow("outbox", 1, Instant.EPOCH, replayPending, delivered, false, false, Optional.empty()));
    }
}
