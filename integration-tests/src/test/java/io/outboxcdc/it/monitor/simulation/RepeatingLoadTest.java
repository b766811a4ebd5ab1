package io.outboxcdc.it.monitor.simulation;

import io.outboxcdc.it.monitor.simulation.Backtest.Space;
import io.outboxcdc.it.monitor.simulation.Engine.Outcome;
import io.outboxcdc.monitor.incident.Notification;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.DoublePredicate;

import static org.assertj.core.api.Assertions.assertThat;

/** Replays stalls on a server whose load the monitor has seen before. */
@Tag("ci")
class RepeatingLoadTest {

    private static final int HOUR = 3600;
    private static final int STEP = 20;
    private static final int HISTORY_INTERVAL = 300;
    private static final WalLoad JOB = WalLoad.steady(0.05).plus(WalLoad.job(900, 120, 720));

    @ParameterizedTest
    @EnumSource
    void aStallAtAnyHourIsForecastFromTheEarlierDays(RepeatingLoad load) {
        assertAccurate(load.name(), ratios(load, 1, 0, load.space));
    }

    @ParameterizedTest
    @CsvSource({"NIGHTLY_JOB, 1.0, 16", "OFFICE_HOURS, 0.5, 12", "HOURLY_JOB, 0.3, 12"})
    void soIsAConnectorThatIsTooSlow(RepeatingLoad load, double megabytes, int gigabytes) {
        assertAccurate(load + " with a slow connector", ratios(load, 6, megabytes, gigabytes * Sample.GB));
    }

    @ParameterizedTest
    @CsvSource({"DISK, 0, 10", "LIMIT, 0, 10", "DISK, 2, 20"})
    void aConnectorThatCatchesUpUnderAJobEndsItsIncidentOnce(Space space, int days, int gigabytes) {
        WalLoad speed = second -> second < 0 || second >= 6 * HOUR ? 30 : second < 2 * HOUR ? 0 : 1.6;

        List<Notification> sent = notifications(space, gigabytes, days, speed, 6 * HOUR + 1800);

        assertOneIncident(sent);
        assertThat(sent).filteredOn(each -> each.resolved().isPresent()).containsExactly(sent.get(sent.size() - 1));
    }

    @ParameterizedTest
    @CsvSource({"DISK, 0, 6", "DISK, 0, 30", "LIMIT, 2, 6", "DISK, 2, 30"})
    void aConnectorThatWorksOneMinuteInTenIsOneIncident(Space space, int days, double megabytes) {
        WalLoad speed = second -> second < 0 || second >= 2 * HOUR ? 30 : second % 600 >= 540 ? megabytes : 0;

        List<Notification> sent = notifications(space, 8, days, speed, 2 * HOUR + 1800);

        assertOneIncident(sent);
        assertThat(sent).filteredOn(each -> each.resolved().isPresent()).containsExactly(sent.get(sent.size() - 1));
    }

    private static void assertOneIncident(List<Notification> sent) {
        assertThat(sent.stream().map(Notification::incident).distinct()).hasSize(1);
        assertThat(sent.stream().filter(Notification::pages).map(Notification::rule))
                .doesNotHaveDuplicates();
    }

    private static void assertAccurate(String name, List<Double> ratios) {
        double accurate = share(ratios, ratio -> ratio >= 0.5 && ratio <= 1.5);
        double late = share(ratios, ratio -> ratio > 2);
        System.out.printf(Locale.ROOT, "| %s | %.0f%% | %.1f%% |%n", name, 100 * accurate, 100 * late);

        assertThat(accurate).isGreaterThanOrEqualTo(0.85);
        assertThat(late).isLessThan(0.05);
    }

    private static double share(List<Double> ratios, DoublePredicate test) {
        return (double) ratios.stream().filter(test::test).count() / ratios.size();
    }

    /** Forecast divided by truth, for a stall at every so many hours of a day. The connector then reads only so many megabytes a second. */
    private static List<Double> ratios(RepeatingLoad load, int hours, double megabytes, long bytes) {
        List<Double> ratios = new ArrayList<>();
        SplittableRandom random = new SplittableRandom(1);
        WalLoad exact = load.load();
        WalLoad noisy = second -> exact.megabytesAt(second) * random.nextDouble(0.7, 1.3);
        Engine healthy = Space.DISK.engine(Client.FLUSHING, bytes);
        SlotModel slot = new SlotModel();
        for (int second = 0; second < (load.days + 1) * Day.SECONDS; second += STEP) {
            advance(slot, noisy, second, 1000);
            if (second % HISTORY_INTERVAL == 0) {
                healthy.secondsLeft(slot.sample(second, 0));
            }
            if (second >= load.days * Day.SECONDS && second % (hours * HOUR) == 0) {
                Space space = second / (hours * HOUR) % 2 == 0 ? Space.DISK : Space.LIMIT;
                Engine engine = space.engine(Client.FLUSHING, bytes);
                engine.continueFrom(healthy);
                ratios.addAll(ratiosOfStall(engine, slot.caughtUpCopy(), noisy, second, megabytes, bytes));
            }
        }
        return ratios;
    }

    /** Counts from the time when the connector has lagged for ten minutes. A missing forecast counts as infinite. */
    private static List<Double> ratiosOfStall(
            Engine engine, SlotModel slot, WalLoad load, int start, double megabytes, long bytes) {
        NavigableMap<Integer, Double> forecasts = new TreeMap<>();
        int caughtUp = start;
        for (int second = start + STEP; ; second += STEP) {
            advance(slot, load, second, megabytes);
            Sample sample = slot.sample(second, 0);
            if (sample.retained() >= bytes) {
                int end = second;
                return forecasts.tailMap(caughtUp + 600).entrySet().stream()
                        .map(forecast -> forecast.getValue() / (end - forecast.getKey()))
                        .toList();
            }
            caughtUp = sample.sent() == sample.head() ? second : caughtUp;
            if (second % HISTORY_INTERVAL == 0) {
                forecasts.put(second, engine.secondsLeft(sample));
            }
        }
    }

    private static void advance(SlotModel slot, WalLoad load, int second, double megabytes) {
        slot.write(second, (long) (STEP * load.megabytesAt(second) * Sample.MB), false);
        if (megabytes == 0) {
            slot.disconnect();
        } else {
            slot.read((long) (STEP * megabytes * Sample.MB), true);
            slot.flush();
        }
    }

    /** The notifications while a job writes 6 MB/s for two minutes in fifteen. The connector is stopped while its speed is zero. */
    private static List<Notification> notifications(Space space, int gigabytes, int days, WalLoad speed, int until) {
        Engine engine = space.engine(Client.FLUSHING, gigabytes * Sample.GB);
        SlotModel slot = new SlotModel();
        List<Notification> sent = new ArrayList<>();
        for (int second = -days * Day.SECONDS - 600; second <= until; second++) {
            slot.write(second, (long) (JOB.megabytesAt(second) * Sample.MB), false);
            if (speed.megabytesAt(second) == 0) {
                slot.disconnect();
            } else {
                slot.read((long) (speed.megabytesAt(second) * Sample.MB), true);
                if (second % 10 == 0) {
                    slot.flush();
                }
            }
            if (second < -600 && second % HISTORY_INTERVAL == 0) {
                engine.secondsLeft(slot.sample(second, 0));
            } else if (second >= -600 && second % 20 == 0) {
                Outcome outcome = engine.takeWithIncidents(slot.sample(second, 0));
                sent.addAll(outcome.notifications());
            }
        }
        return sent;
    }
}
