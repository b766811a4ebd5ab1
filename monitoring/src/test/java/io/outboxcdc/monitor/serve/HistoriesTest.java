package io.outboxcdc.monitor.serve;

import io.outboxcdc.health.state.TimeSeries;
import io.outboxcdc.health.state.TimeSeries.Point;
import io.outboxcdc.monitor.serve.Histories.ChartRange;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.time.Duration;
import java.util.List;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** Downsamples the history for the charts to a bounded number of points, and keeps its peaks. */
class HistoriesTest {

    private static final long STEP = Duration.ofSeconds(5).toMillis();
    private static final long END = Duration.ofDays(8).toMillis();
    private static final long PEAK = 1_000_000;
    private static final long OLD_PEAK = 2_000_000;
    private static final long HALF_A_DAY = Duration.ofHours(12).toMillis();

    private final TimeSeries retained = new TimeSeries(Duration.ofDays(7).toMillis());
    private final TimeSeries unconfirmed = new TimeSeries(Duration.ofDays(7).toMillis());

    @ParameterizedTest
    @EnumSource
    void aSeriesCoversItsRangeWithinTheChartsPointLimit(ChartRange range) {
        fill();

        Line line = line(range);

        long begin = END - range.length().toMillis();
        assertThat(line.retained()).hasSizeBetween(300, 721);
        assertThat(line.retained().get(0).millis())
                .isBetween(begin, begin + range.length().toMillis() / 100);
        assertThat(line.retained()).last().isEqualTo(new Point(END, 1));
        assertThat(line.unconfirmed())
                .extracting(Point::millis)
                .isEqualTo(line.retained().stream().map(Point::millis).toList());
    }

    @ParameterizedTest
    @EnumSource
    void aPeakIsStillThereWhenItsNeighboursAreLeftOut(ChartRange range) {
        fill();

        assertThat(line(range).retained()).extracting(Point::value).contains(PEAK);
    }

    @ParameterizedTest
    @EnumSource(names = "HOUR", mode = EnumSource.Mode.EXCLUDE)
    void aPeakOfOneSampleIsStillThereAfterHours(ChartRange range) {
        fill();

        assertThat(line(range).retained()).extracting(Point::value).contains(OLD_PEAK);
    }

    @Test
    void aMonitorThatHasJustBegunShowsWhatItHas() {
        assertThat(line(ChartRange.WEEK).retained()).isEmpty();

        retained.add(END, 7);

        assertThat(line(ChartRange.WEEK).retained()).containsExactly(new Point(END, 7));
    }

    /** A sample every five seconds, for longer than anything is kept, one peak in the last hour and one before. */
    private void fill() {
        for (long time = 0; time <= END; time += STEP) {
            retained.add(time, time == END - 360 * STEP ? PEAK : time == END - HALF_A_DAY ? OLD_PEAK : 1);
            unconfirmed.add(time, 0);
        }
    }

    private record Line(List<Point> retained, List<Point> unconfirmed) {}

    private Line line(ChartRange range) {
        Histories histories = new Histories(Map.of("retained", retained.points(), "unconfirmed", unconfirmed.points()));
        return new Line(histories.points("retained", range), histories.points("unconfirmed", range));
    }
}
