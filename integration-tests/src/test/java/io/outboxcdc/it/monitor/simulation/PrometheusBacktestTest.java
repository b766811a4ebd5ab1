package io.outboxcdc.it.monitor.simulation;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.metric.Metric;
import io.outboxcdc.it.fixture.RequiresProgram;
import io.outboxcdc.it.monitor.simulation.Backtest.Space;
import io.outboxcdc.it.monitor.simulation.Engine.Outcome;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/** Gives promtool the metrics of the backtest's series. The shipped rules must fire when the monitor's alerts do, without a gap. */
@Tag("full")
@RequiresProgram("promtool")
class PrometheusBacktestTest {

    private static final List<AlertRule> FORECASTS =
            Stream.of(AlertRule.values()).filter(AlertRule::isForecast).toList();
    private static final List<Metric> METRICS = List.of(
            Metric.DISK_FULL_ETA_SECONDS, Metric.DISK_FREE_BYTES, Metric.LOST_ETA_SECONDS, Metric.SAFE_WAL_BYTES);

    @TempDir
    Path folder;

    @ParameterizedTest
    @EnumSource
    void theRulesFireWithTheMonitorAndDoNotFlap(Series series) throws Exception {
        for (Space space : Space.values()) {
            assertRulesAgree(Backtest.of(series, space).outcomes(), series.interval());
        }
    }

    /** The first run pages, and the pause after it would end that alert. */
    @ParameterizedTest
    @EnumSource
    @Tag("ci")
    void theRulesOutlastAPauseAndEndWhenTheSpaceGrows(Space space) throws Exception {
        Series series = Series.JOB_EVERY_15_MINUTES;
        Engine engine = space.engine(Client.FLUSHING, series.space);
        List<Outcome> outcomes = new ArrayList<>();
        for (Sample sample : series.samples().subList(0, 600)) {
            if (sample.second() == 1500) {
                space.set(engine, 3 * series.space);
            }
            outcomes.add(engine.takeWithIncidents(sample));
        }

        assertThat(outcomes.stream().flatMap(outcome -> outcome.alerts().stream()))
                .anyMatch(alert -> alert.rule().isForecast() && alert.resolved().isPresent());
        assertRulesAgree(outcomes, series.interval());
    }

    private void assertRulesAgree(List<Outcome> outcomes, int interval) throws IOException, InterruptedException {
        int first = outcomes.get(0).second();
        int last = outcomes.get(outcomes.size() - 1).second();
        Map<Integer, Outcome> bySecond =
                outcomes.stream().collect(Collectors.toMap(Outcome::second, Function.identity()));
        StringBuilder test = new StringBuilder("""
                rule_files: [rules.yml]
                evaluation_interval: %1$ds
                tests:
                  - interval: %1$ds
                    input_series:
                """.formatted(interval));
        for (Metric metric : METRICS) {
            String labels = metric.of() == Metric.Of.SLOT ? "database=\"db\",slot=\"outbox\"" : "database=\"db\"";
            String values = Stream.iterate(first, second -> second <= last, second -> second + interval)
                    .map(second -> bySecond.containsKey(second) ? value(bySecond.get(second), metric) : "stale")
                    .collect(Collectors.joining(" "));
            test.append("      - {series: '%s{%s}', values: '%s'}\n".formatted(metric.queryName(), labels, values));
        }
        test.append("    promql_expr_test:\n");
        for (AlertRule rule : FORECASTS) {
            test.append(
                    """
                          - expr: 'sum(count_over_time(ALERTS{alertname="%s", alertstate="firing"}[30d])) or vector(0)'
                            eval_time: %ds
                            exp_samples: [{labels: '{}', value: %d}]
                    """.formatted(rule.alertName(), last - first, firingSeconds(outcomes, rule, interval) / interval));
        }
        Files.writeString(folder.resolve("rules.yml"), forecastRules());
        Files.writeString(folder.resolve("test.yml"), test);

        Process promtool = new ProcessBuilder("promtool", "test", "rules", "test.yml")
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(promtool.waitFor()).as(output).isZero();
    }

    /** An alert keeps firing while the monitor restarts. */
    private static int firingSeconds(List<Outcome> outcomes, AlertRule rule, int interval) {
        int seconds = 0;
        for (int i = 0; i < outcomes.size(); i++) {
            Outcome outcome = outcomes.get(i);
            if (outcome.alerts().stream()
                    .anyMatch(alert -> alert.rule() == rule && alert.resolved().isEmpty())) {
                seconds += i + 1 < outcomes.size() ? outcomes.get(i + 1).second() - outcome.second() : interval;
            }
        }
        return seconds;
    }

    private static String value(Outcome outcome, Metric metric) {
        return outcome.measurements().stream()
                .filter(found -> found.metric() == metric)
                .map(found -> String.valueOf(found.value()).replace("Infinity", "Inf"))
                .findFirst()
                .orElseThrow();
    }

    /** The shipped file without its other rules, which would take most of the time. */
    private static String forecastRules() throws IOException {
        return Stream.of(Files.readString(Path.of("../monitoring/prometheus/outbox-slot-alerts.yml"))
                        .split("(?m)^(?= +- alert: )"))
                .filter(part -> !part.contains("- alert: ")
                        || FORECASTS.stream().anyMatch(rule -> part.contains("- alert: " + rule.alertName() + "\n")))
                .collect(Collectors.joining());
    }
}
