package io.outboxcdc.it.monitor.simulation;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.alert.Severity;
import io.outboxcdc.it.monitor.simulation.Engine.Outcome;
import io.outboxcdc.monitor.alert.Alert;
import io.outboxcdc.monitor.incident.Notification;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What the monitor said during one series.
 *
 * @param outcomes until the last sample before the space was used up
 * @param end the second at which that happened; empty if it never did
 */
record Backtest(Series series, Space space, List<Outcome> outcomes, OptionalInt end) {

    static final String HEADER = """
            | Series | Space | Lasts (s) | First page (s) | First forecast page (s) | Pages | RESOLVED | Resolved forecast alerts | Within 0.5 to 1.5 | Forecast / truth: 5%, median, 95% |
            |---|---|---|---|---|---|---|---|---|---|
            """;

    enum Space {
        DISK,
        LIMIT;

        void set(Engine engine, long bytes) {
            if (this == DISK) {
                engine.setDisk(bytes);
            } else {
                engine.setLimit(bytes);
            }
        }

        Engine engine(Client client, long bytes) {
            Engine engine = new Engine(client, OptionalLong.empty());
            set(engine, bytes);
            return engine;
        }
    }

    static Backtest of(Series series, Space space) {
        Engine engine = space.engine(Client.FLUSHING, series.space);
        List<Outcome> outcomes = new ArrayList<>();
        for (Sample sample : series.samples()) {
            if (sample.retained() >= series.space) {
                return new Backtest(series, space, outcomes, OptionalInt.of(sample.second()));
            }
            if (series.isMonitorDown(sample.second())) {
                engine.restart();
            } else {
                outcomes.add(engine.takeWithIncidents(sample));
            }
        }
        return new Backtest(series, space, outcomes, OptionalInt.empty());
    }

    List<Notification> pages() {
        return notifications().filter(Notification::pages).toList();
    }

    List<Notification> resolutions() {
        return notifications().filter(sent -> sent.resolved().isPresent()).toList();
    }

    Stream<Notification> notifications() {
        return outcomes.stream().flatMap(outcome -> outcome.notifications().stream());
    }

    /** What a receiver of single alerts sees resolve. */
    List<AlertRule> resolvedForecasts() {
        return outcomes.stream()
                .flatMap(outcome -> outcome.alerts().stream())
                .filter(alert -> alert.resolved().isPresent())
                .map(Alert::rule)
                .filter(AlertRule::isForecast)
                .toList();
    }

    /** The second at which one of these rules first paged. */
    int firstPage(Predicate<AlertRule> rules) {
        return outcomes.stream()
                .filter(outcome -> outcome.alerts().stream()
                        .map(Alert::rule)
                        .anyMatch(rule -> rule.severity() == Severity.PAGE && rules.test(rule)))
                .findFirst()
                .orElseThrow()
                .second();
    }

    /** The forecast divided by the true time left, in ascending order. A missing forecast counts as infinite. */
    List<Double> ratios() {
        return outcomes.stream()
                .filter(outcome -> end.isPresent() && outcome.second() >= series.judgedFrom())
                .map(outcome -> outcome.secondsLeft() / (end.getAsInt() - outcome.second()))
                .sorted()
                .toList();
    }

    /** The share of the forecasts that are between half and 1.5 times the truth. */
    double accuracy() {
        List<Double> ratios = ratios();
        return (double) ratios.stream()
                        .filter(ratio -> ratio >= 0.5 && ratio <= 1.5)
                        .count()
                / ratios.size();
    }

    String row() {
        List<Double> ratios = ratios();
        String error = ratios.isEmpty()
                ? "– | –"
                : String.format(
                        Locale.ROOT,
                        "%.0f%% | %.2f, %.2f, %.2f",
                        100 * accuracy(),
                        ratios.get(ratios.size() / 20),
                        ratios.get(ratios.size() / 2),
                        ratios.get(ratios.size() * 19 / 20));
        return "| %s | %s | %s | %d | %d | %d | %d | %d | %s |\n"
                .formatted(
                        series,
                        space,
                        end.isPresent() ? end.getAsInt() : "–",
                        firstPage(rule -> true),
                        firstPage(AlertRule::isForecast),
                        pages().size(),
                        resolutions().size(),
                        resolvedForecasts().size(),
                        error);
    }
}
