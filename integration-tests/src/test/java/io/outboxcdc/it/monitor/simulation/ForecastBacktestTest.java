package io.outboxcdc.it.monitor.simulation;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.it.monitor.simulation.Backtest.Space;
import io.outboxcdc.it.monitor.simulation.Engine.Outcome;
import io.outboxcdc.monitor.alert.Alert;
import io.outboxcdc.monitor.incident.Notification;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import static org.assertj.core.api.Assertions.assertThat;

/** Replays stalls through the monitor's engine, and writes the forecast's error to {@code target/forecast-backtest.md}. */
@Tag("full")
class ForecastBacktestTest {

    private static final StringBuilder TABLE = new StringBuilder(Backtest.HEADER);

    @AfterAll
    static void writeTable() throws IOException {
        Files.writeString(Path.of("target", "forecast-backtest.md"), TABLE);
    }

    /**
     * The columns are the least accuracy, and the latest first page for the disk and for the limit. Three series fall short of nine in ten.
     * The hourly job's space ends just after a run, so the whole last hour errs early. The bulk load stays in the average.
     * The slow consumer's backlog swings by a fifth of the space.
     */
    @ParameterizedTest
    @CsvSource({
        "CHECKPOINTS, 0.9, 50, 110",
        "JOB_EVERY_2_MINUTES, 0.9, 50, 50",
        "JOB_EVERY_15_MINUTES, 0.9, 50, 50",
        "JOB_EVERY_HOUR, 0.85, 50, 50",
        "ONE_BULK_LOAD, 0.8, 600, 600",
        "DAY_AND_NIGHT, 0.9, 600, 600",
        "LOAD_THAT_ENDS, , 50, 50",
        "LOAD_THAT_RISES, 0.9, 600, 600",
        "SLOW_CONSUMER, 0.9, 190, 355",
        "SLOW_CONSUMER_WITH_JOB, 0.8, 160, 165",
        "MONITOR_RESTARTS, 0.9, 50, 50",
        "MONITOR_STARTS_LATE, 0.9, 390, 390",
        "RECORDED_PGBENCH, 0.9, 50, 50",
        "RECORDED_JOB, 0.9, 50, 70"
    })
    void aStallIsOneIncidentThatPagesOnlyAsItGetsMoreUrgentAndTellsTheTimeLeft(
            Series series, Double accuracy, int diskPage, int limitPage) {
        for (Space space : Space.values()) {
            Backtest run = Backtest.of(series, space);
            TABLE.append(run.row());

            assertThat(run.resolutions()).isEmpty();
            assertThat(run.resolvedForecasts()).isEmpty();
            assertThat(run.notifications().map(Notification::incident).distinct())
                    .hasSize(1);
            assertThat(run.pages().stream().map(page -> urgency(page.rule())))
                    .as(
                            "%s: %s",
                            space, run.pages().stream().map(Notification::rule).toList())
                    .isSorted()
                    .doesNotHaveDuplicates();
            assertThat(run.firstPage(rule -> true)).isBetween(0, space == Space.DISK ? diskPage : limitPage);
            if (run.end().isPresent()) {
                assertThat(run.accuracy()).isGreaterThanOrEqualTo(accuracy);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void moreSpaceEndsTheForecastsPageButNotTheIncident(Space space) {
        Series series = Series.JOB_EVERY_2_MINUTES;
        Engine engine = space.engine(Client.FLUSHING, series.space);
        List<Outcome> outcomes = new ArrayList<>();
        for (Sample sample : series.samples()) {
            if (sample.second() == 700) {
                assertThat(forecasts(outcomes)).containsAnyOf(AlertRule.DISK_FULL_IN_MINUTES, AlertRule.SLOT_LOST_SOON);
                space.set(engine, 60 * Sample.GB);
            }
            outcomes.add(engine.takeWithIncidents(sample));
        }

        assertThat(forecasts(outcomes)).isSubsetOf(AlertRule.DISK_FULL_IN_A_DAY);
        assertThat(notifications(outcomes)).allMatch(sent -> sent.resolved().isEmpty());
    }

    @ParameterizedTest
    @EnumSource
    void theIncidentResolvesOnceTheConnectorHasResumed(Space space) {
        WalLoad load = WalLoad.steady(0.002).plus(WalLoad.job(120, 30, 240));

        List<Outcome> outcomes = replay(space, Client.FLUSHING, load, second -> second >= 0 && second < 1000 ? 0 : 30);

        assertThat(notifications(
                        outcomes.stream().filter(each -> each.second() < 1000).toList()))
                .allMatch(sent -> sent.resolved().isEmpty());
        assertThat(notifications(outcomes)).filteredOn(Notification::pages).hasSize(1);
        assertThat(notifications(outcomes))
                .last()
                .matches(sent -> sent.resolved().isPresent());
        assertThat(outcomes.get(outcomes.size() - 1).alerts()).isEmpty();
    }

    /** The slowest connector needs over seven minutes for the load. */
    @ParameterizedTest
    @CsvSource({"30, 1200, 100", "30, 900, 2", "120, 900, 5", "300, 1200, 3.6"})
    void aBulkLoadThatTheConnectorWorksOffDoesNotPage(int seconds, double megabytes, double connectorMegabytes) {
        WalLoad load = WalLoad.steady(0.01).plus(WalLoad.between(0, seconds, megabytes / seconds));
        for (Space space : Space.values()) {
            for (Client client : List.of(Client.CONTINUOUS, Client.FLUSHING)) {
                assertThat(notifications(replay(space, client, load, second -> connectorMegabytes)))
                        .as("%s, %s", space, client)
                        .noneMatch(Notification::pages);
            }
        }
    }

    /** Half an hour in 3 GB of space. The connector is stopped while its speed is zero. */
    private static List<Outcome> replay(Space space, Client client, WalLoad load, WalLoad speed) {
        Engine engine = space.engine(client, 3 * Sample.GB);
        SlotModel slot = new SlotModel();
        List<Outcome> outcomes = new ArrayList<>();
        for (int second = -300; second <= 1500; second++) {
            slot.write(second, (long) (load.megabytesAt(second) * Sample.MB), false);
            if (speed.megabytesAt(second) == 0) {
                slot.disconnect();
            } else {
                slot.read((long) (speed.megabytesAt(second) * Sample.MB), true);
                if (second % client.flushSeconds == 0) {
                    slot.flush();
                }
            }
            if (second % 5 == 0) {
                outcomes.add(engine.takeWithIncidents(slot.sample(second, 0)));
            }
        }
        return outcomes;
    }

    private static int urgency(AlertRule rule) {
        return switch (rule) {
            case DISK_FULL_IN_MINUTES -> 4;
            case DISK_NEARLY_FULL, SLOT_LOST_SOON -> 3;
            case DISK_FULL_IN_HOURS -> 2;
            case RETAINED_TOO_MUCH -> 1;
            default -> 0;
        };
    }

    private static List<Notification> notifications(List<Outcome> outcomes) {
        return outcomes.stream()
                .flatMap(outcome -> outcome.notifications().stream())
                .toList();
    }

    /** Those that fire in the last sample. */
    private static List<AlertRule> forecasts(List<Outcome> outcomes) {
        return outcomes.get(outcomes.size() - 1).alerts().stream()
                .map(Alert::rule)
                .filter(AlertRule::isForecast)
                .toList();
    }
}
