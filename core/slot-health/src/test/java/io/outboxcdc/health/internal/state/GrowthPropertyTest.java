package io.outboxcdc.health.internal.state;

import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.LongRange;
import net.jqwik.api.constraints.Size;

import java.time.Duration;
import java.util.List;

import static io.outboxcdc.health.internal.state.SampleBuilder.MB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

class GrowthPropertyTest {

    private static final long INTERVAL = 5000;

    @Property
    void steadyGrowthIsMeasuredExactly(@ForAll @LongRange(min = 1, max = 1_000_000_000) long rate) {
        TimeSeries held = new TimeSeries(Long.MAX_VALUE / 2);
        for (int second = 0; second <= 300; second += 5) {
            held.add(second * 1000L, second * rate);
        }

        assertThat(Growth.bytesPerSecond(held, INTERVAL, Duration.ZERO))
                .hasValueCloseTo((double) rate, within(rate * 0.001));
    }

    /** A slot's held WAL under load: it grows for a while, and falls when the reader's confirmation frees it. */
    @Property
    void aSawThatComesDownAgainAndAgainDoesNotGrow(
            @ForAll @IntRange(min = 1, max = 6) int samplesPerTooth,
            @ForAll @LongRange(min = 1, max = 1000) long megabytesPerSample,
            @ForAll @LongRange(min = 1, max = 60) long intervalSeconds) {
        long interval = intervalSeconds * 1000;
        TimeSeries held = new TimeSeries(Long.MAX_VALUE / 2);
        for (int sample = 0; sample < 800; sample++) {
            held.add(sample * interval, (sample % samplesPerTooth) * megabytesPerSample * MB);
        }

        assertThat(Growth.bytesPerSecond(held, interval, Duration.ZERO)).hasValue(0);
    }

    /** What would break: a monitor that looks once a minute does not see that the disk gets full, a little every few hours. */
    @Property
    void slowGrowthUnderASawIsSeenHoweverRareSamplesAre(@ForAll @LongRange(min = 1, max = 60) long intervalSeconds) {
        long interval = intervalSeconds * 1000;
        TimeSeries held = new TimeSeries(Long.MAX_VALUE / 2);
        for (int sample = 0; sample < 1680; sample++) {
            held.add(sample * interval, (sample - sample % 100) * MB + (sample % 6) * 1000L * MB);
        }

        double rate = (double) MB / intervalSeconds;
        assertThat(Growth.bytesPerSecond(held, interval, Duration.ZERO)).hasValueCloseTo(rate, within(rate * 0.5));
    }

    @Property
    void growthThatBeganAMinuteAgoIsSeenAsFastAsItIs(@ForAll @LongRange(min = 1, max = 1_000_000_000) long rate) {
        TimeSeries held = new TimeSeries(Long.MAX_VALUE / 2);
        for (int second = 0; second <= 3600; second += 5) {
            held.add(second * 1000L, Math.max(0, second - 3540) * rate);
        }

        assertThat(Growth.bytesPerSecond(held, INTERVAL, Duration.ZERO))
                .hasValueCloseTo((double) rate, within(rate * 0.001));
    }

    /** What would break: somebody is called at night for a disk that is not getting full. */
    @Property
    void aBulkLoadThatIsOverDoesNotGrow(
            @ForAll @IntRange(min = 5, max = 60) int seconds, @ForAll @IntRange(min = 30, max = 3000) int ago) {
        TimeSeries held = new TimeSeries(Long.MAX_VALUE / 2);
        int end = 7200 - ago;
        for (int second = 0; second <= 7200; second += 5) {
            held.add(second * 1000L, Math.max(0, Math.min(second, end) - (end - seconds)) * 50L * MB);
        }

        assertThat(Growth.bytesPerSecond(held, INTERVAL, Duration.ZERO).orElseThrow())
                .isLessThan(2.0 * MB);
    }

    /** What would break: the forecast is gone for a moment, again and again. */
    @Property
    void samplesThatAreNotQuiteOnTimeLeaveNoGap(@ForAll @Size(60) List<@IntRange(max = 200) Integer> late) {
        TimeSeries held = new TimeSeries(Long.MAX_VALUE / 2);
        for (int sample = 0; sample < late.size(); sample++) {
            long millis = sample * INTERVAL + late.get(sample);
            held.add(millis, millis * 1000);

            if (sample >= 12) {
                assertThat(Growth.bytesPerSecond(held, INTERVAL, Duration.ZERO))
                        .hasValueCloseTo(1_000_000.0, within(1.0));
            }
        }
    }

    /** What would break: no forecast until the clock has come up to where it was. */
    @Example
    void aClockThatIsSetBackByAnHourCostsAnHourOfSamplesAndNoMore() {
        TimeSeries held = new TimeSeries(Long.MAX_VALUE / 2);
        for (int second = 0; second <= 7200; second += 5) {
            held.add(second * 1000L, 0);
        }

        for (int second = 3600; second <= 3900; second += 5) {
            held.add(second * 1000L, (second - 3600) * MB);
        }

        assertThat(Growth.bytesPerSecond(held, INTERVAL, Duration.ZERO))
                .hasValueCloseTo((double) MB, within(MB * 0.001));
        assertThat(held.latest())
                .hasValueSatisfying(point -> assertThat(point.millis()).isEqualTo(3_900_000));
    }

    @Example
    void tooFewSamplesSayNothing() {
        TimeSeries held = new TimeSeries(Long.MAX_VALUE / 2);
        held.add(0, 0);
        held.add(5000, 1);

        assertThat(Growth.bytesPerSecond(held, INTERVAL, Duration.ZERO)).isEmpty();
    }

    /** Seven days of samples are kept in fewer than three thousand points. */
    @Example
    void whatIsKeptIsBounded() {
        TimeSeries held = new TimeSeries(7L * 24 * 3600 * 1000);
        for (long millis = 0; millis < 8L * 24 * 3600 * 1000; millis += INTERVAL) {
            held.add(millis, millis);
        }

        assertThat(held.points()).hasSizeBetween(2_500, 3_000);
    }
}
