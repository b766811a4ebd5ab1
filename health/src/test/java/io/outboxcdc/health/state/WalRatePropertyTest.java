package io.outboxcdc.health.state;

import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.LongRange;
import net.jqwik.api.constraints.Size;

import java.util.List;

import static io.outboxcdc.health.state.SampleBuilder.MB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assertions.withinPercentage;

class WalRatePropertyTest {

    private static final long INTERVAL = 5000;
    private static final double LONG_STALL = 86_400;

    @Property
    void steadyGrowthIsMeasuredExactly(@ForAll @LongRange(min = 1, max = 1_000_000_000) long rate) {
        TimeSeries heads = new TimeSeries(Long.MAX_VALUE / 2);
        for (int second = 0; second <= 300; second += 5) {
            heads.add(second * 1000L, second * rate);
        }

        assertThat(WalRate.expected(heads, LONG_STALL)).isCloseTo((double) rate, within(rate * 0.001));
    }

    @Property
    void aPeriodicJobCountsOnceTheStallIncludesIt(@ForAll @LongRange(min = 1, max = 60) long intervalSeconds) {
        TimeSeries heads = new TimeSeries(Long.MAX_VALUE / 2);
        for (int sample = 0; sample < 1680; sample++) {
            heads.add(sample * intervalSeconds * 1000, (sample - sample % 100) * MB);
        }

        double rate = (double) MB / intervalSeconds;
        assertThat(WalRate.expected(heads, LONG_STALL)).isCloseTo(rate, within(rate * 0.1));
        assertThat(WalRate.expected(heads, 0)).isZero();
    }

    @Property
    void aLoadThatBeganTwoSamplesAgoIsSeenAsFastAsItIs(@ForAll @LongRange(min = 1, max = 1_000_000_000) long rate) {
        TimeSeries heads = new TimeSeries(Long.MAX_VALUE / 2);
        for (int second = 0; second <= 3600; second += 5) {
            heads.add(second * 1000L, Math.max(0, second - 3590) * rate);
        }

        assertThat(WalRate.expected(heads, LONG_STALL)).isCloseTo((double) rate, within(rate * 0.001));
    }

    @Property
    void aBulkLoadThatIsOverCountsOnlyInTheStallsAverage(
            @ForAll @IntRange(min = 5, max = 60) int seconds, @ForAll @IntRange(min = 70, max = 3000) int ago) {
        TimeSeries heads = new TimeSeries(Long.MAX_VALUE / 2);
        int end = 7200 - ago;
        for (int second = 0; second <= 7200; second += 5) {
            heads.add(second * 1000L, Math.max(0, Math.min(second, end) - (end - seconds)) * 50L * MB);
        }

        assertThat(WalRate.expected(heads, LONG_STALL)).isCloseTo(seconds * 50.0 * MB / 7200, withinPercentage(5));
        assertThat(WalRate.current(heads)).isZero();
    }

    @Property(tries = 50)
    void aLastingRiseCountsForAsLongAsItLasts(@ForAll @IntRange(min = 2, max = 700) int samples) {
        TimeSeries heads = new TimeSeries(Long.MAX_VALUE / 2);
        for (int second = -36_000; second <= 5 * samples; second += 5) {
            heads.add((second + 36_000) * 1000L, (second + 36_000) * MB / 10 + Math.max(0, second) * 5L * MB);
        }

        assertThat(WalRate.expected(heads, LONG_STALL)).isCloseTo(5.1 * MB, withinPercentage(1));
    }

    /** The job writes 3,000 MB in ten minutes, every two hours. Its third run began a minute ago. */
    @Example
    void aRecurringJobCountsAtItsOwnRateOnlyIfThisRunWillUseUpTheHeadroom() {
        TimeSeries heads = new TimeSeries(Long.MAX_VALUE / 2);
        for (int second = 0; second <= 14_460; second += 5) {
            heads.add(second * 1000L, (second / 7200 * 600 + Math.min(second % 7200, 600)) * 5L * MB);
        }

        assertThat(WalRate.expected(heads, LONG_STALL, 4000.0 * MB)).isLessThan(0.5 * MB);
        assertThat(WalRate.expected(heads, LONG_STALL, 2000.0 * MB)).isCloseTo(5.0 * MB, withinPercentage(1));
    }

    @Property
    void samplesThatAreNotQuiteOnTimeLeaveNoGap(@ForAll @Size(60) List<@IntRange(max = 200) Integer> late) {
        TimeSeries heads = new TimeSeries(Long.MAX_VALUE / 2);
        for (int sample = 0; sample < late.size(); sample++) {
            long millis = sample * INTERVAL + late.get(sample);
            heads.add(millis, millis * 1000);

            if (sample >= 12) {
                assertThat(WalRate.expected(heads, LONG_STALL)).isCloseTo(1_000_000.0, within(1.0));
            }
        }
    }

    @Example
    void aClockThatIsSetBackByAnHourCostsAnHourOfSamplesAndNoMore() {
        TimeSeries heads = new TimeSeries(Long.MAX_VALUE / 2);
        for (int second = 0; second <= 7200; second += 5) {
            heads.add(second * 1000L, 0);
        }

        for (int second = 3600; second <= 3900; second += 5) {
            heads.add(second * 1000L, (second - 3600) * MB);
        }

        assertThat(WalRate.expected(heads, LONG_STALL)).isCloseTo((double) MB, within(MB * 0.001));
        assertThat(heads.latest())
                .hasValueSatisfying(point -> assertThat(point.millis()).isEqualTo(3_900_000));
    }

    @Example
    void tooFewSamplesGiveNoTrend() {
        TimeSeries heads = new TimeSeries(Long.MAX_VALUE / 2);
        heads.add(0, 0);

        assertThat(WalRate.expected(heads, LONG_STALL)).isZero();
    }

    /** Seven days of samples are kept in fewer than three thousand points. */
    @Example
    void theHistoryIsBounded() {
        TimeSeries heads = new TimeSeries(7L * 24 * 3600 * 1000);
        for (long millis = 0; millis < 8L * 24 * 3600 * 1000; millis += INTERVAL) {
            heads.add(millis, millis);
        }

        assertThat(heads.points()).hasSizeBetween(2_500, 3_000);
    }
}
