package io.outboxcdc.health.state;

import org.junit.jupiter.api.Test;

import java.util.OptionalDouble;

import static io.outboxcdc.health.state.SampleBuilder.MB;
import static io.outboxcdc.health.state.SampleBuilder.healthy;
import static org.assertj.core.api.Assertions.assertThat;

class ForecastTest {

    private static final OptionalDouble MB_A_SECOND = OptionalDouble.of(MB);

    @Test
    void recyclableSegmentsCountAsFreeSpace() {
        Forecast forecast = forecast(healthy().retained(40 * MB).disk(100 * MB, 64 * MB), MB_A_SECOND);

        assertThat(forecast.diskFullSeconds()).hasValue(124);
    }

    @Test
    void theEarliestLimitIsNamed() {
        Forecast slotFirst =
                forecast(healthy().retained(64 * MB).disk(100 * MB, 64 * MB).safeWalSize(10 * MB), MB_A_SECOND);
        Forecast diskFirst =
                forecast(healthy().retained(64 * MB).disk(5 * MB, 64 * MB).safeWalSize(10 * MB), MB_A_SECOND);

        assertThat(slotFirst.first()).contains(new Forecast.Event("the slot is lost", 10));
        assertThat(diskFirst.first()).contains(new Forecast.Event("the disk of the WAL is full", 5));
    }

    @Test
    void withoutGrowthThereIsNoForecast() {
        assertThat(forecast(healthy().disk(1, 1).safeWalSize(1), OptionalDouble.of(0)))
                .isEqualTo(Forecast.NONE);
        assertThat(forecast(healthy().disk(1, 1).safeWalSize(1), OptionalDouble.empty()))
                .isEqualTo(Forecast.NONE);
    }

    @Test
    void anUnknownDiskSizeGivesNoForecast() {
        assertThat(forecast(healthy().retained(64 * MB), MB_A_SECOND)).isEqualTo(Forecast.NONE);
    }

    @Test
    void aLowEnoughSlotLimitPreventsAFullDisk() {
        SampleBuilder small =
                healthy().retained(64 * MB).disk(100 * MB, 64 * MB).maxWal(32 * MB);

        assertThat(forecast(small.slotLimit(132 * MB), MB_A_SECOND).diskFullSeconds())
                .isEmpty();
        assertThat(forecast(small.slotLimit(133 * MB), MB_A_SECOND).diskFullSeconds())
                .hasValue(100);
    }

    @Test
    void theLimitOfSlotsDoesNotHelpAgainstTheArchiver() {
        SampleBuilder small = healthy()
                .disk(100 * MB, 64 * MB)
                .maxWal(32 * MB)
                .slotLimit(100 * MB)
                .archiverHolds(64 * MB);

        assertThat(forecast(small, MB_A_SECOND).diskFullSeconds()).hasValue(100);
        assertThat(EscalationPolicy.limitAdvice(small.server(), 100)).isEmpty();
    }

    @Test
    void aFailingArchiverFillsTheDiskEvenIfALimitedSlotRetainsMore() {
        SampleBuilder small = healthy()
                .retained(64 * MB)
                .disk(100 * MB, 64 * MB)
                .maxWal(32 * MB)
                .slotLimit(100 * MB)
                .archiverHolds(16 * MB);

        assertThat(forecast(small, MB_A_SECOND).diskFullSeconds()).hasValue(100);
        assertThat(EscalationPolicy.limitAdvice(small.server(), 100)).isEmpty();
    }

    @Test
    void aSlotPastItsLimitHasNoTimeLeft() {
        assertThat(forecast(healthy().safeWalSize(-1), OptionalDouble.of(0)).slotLostSeconds())
                .hasValue(0);
    }

    private static Forecast forecast(SampleBuilder sample, OptionalDouble growth) {
        return Forecast.of(sample.slot(), sample.server(), growth, growth);
    }
}
