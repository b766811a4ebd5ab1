package io.outboxcdc.monitor.alert;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.outboxcdc.health.metric.Metric;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

/** The files beside the code are what the code says. */
class PrometheusRulesTest {

    private static final Path FOLDER = Path.of("prometheus");
    private static final String RUNBOOK = "docs/how-to/react-to-a-slot-alert.md";
    private static final String WRITE = "slot-monitor.write";

    enum Rules {
        OF_SLOTS("outbox-slot-alerts"),
        OF_WORKERS("outbox-connect-alerts");

        private final String file;
        private final String tests;

        Rules(String name) {
            this.file = name + ".yml";
            this.tests = name + ".test.yml";
        }

        String expected() {
            return this == OF_SLOTS ? PrometheusRules.ofSlots(RUNBOOK) : PrometheusRules.ofWorkers(RUNBOOK);
        }

        /** The rules' names. */
        List<String> names() {
            return Pattern.compile("- alert: (\\w+)")
                    .matcher(expected())
                    .results()
                    .map(match -> match.group(1))
                    .toList();
        }
    }

    @ParameterizedTest
    @EnumSource
    void theFileIsWrittenFromTheRules(Rules rules) throws IOException {
        assertGenerated(FOLDER.resolve(rules.file), rules.expected());
    }

    @Test
    void alertmanagersFileIsWrittenFromTheFaults() throws IOException {
        assertGenerated(Path.of("alertmanager/alertmanager.yml"), AlertmanagerConfig.yaml());
    }

    private static void assertGenerated(Path file, String expected) throws IOException {
        if (Boolean.getBoolean(WRITE)) {
            Files.writeString(file, expected);
        }

        assertThat(Files.readString(file))
                .as("write it anew: mvn test -pl monitoring -Dtest=PrometheusRulesTest -DargLine=-D%s=true", WRITE)
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @EnumSource
    void everyRuleHasItsSectionInTheRunbook(Rules rules) throws IOException {
        List<String> headings = Files.readAllLines(Path.of("..", RUNBOOK));

        assertThat(headings)
                .as("sections of %s", RUNBOOK)
                .containsAll(rules.names().stream().map(name -> "## " + name).toList());
    }

    @ParameterizedTest
    @EnumSource
    void everyRuleIsTestedToFireAndNotToFireOnALookAlike(Rules rules) throws IOException {
        String tests = Files.readString(FOLDER.resolve(rules.tests));

        for (String name : rules.names()) {
            Pattern checks = Pattern.compile("alertname: " + name + "\\n\\s+exp_alerts:( \\[])?");
            Matcher matcher = checks.matcher(tests);
            Set<Boolean> found = new HashSet<>();
            while (matcher.find()) {
                found.add(matcher.group(1) == null);
            }
            assertThat(found).as(name).containsExactlyInAnyOrder(true, false);
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("full")
    void promtoolFindsTheRulesGoodAndItsTestsPass(Rules rules) throws Exception {
        assumePromtool();

        Outcome check = run(List.of("promtool", "check", "rules", rules.file), "check");
        Outcome test = run(List.of("promtool", "test", "rules", rules.tests), "test");

        assertThat(check.exitCode).as(check.output).isZero();
        assertThat(test.exitCode).as(test.output).isZero();
    }

    /** Two rules for one fault would call twice. */
    @Test
    void noNameIsThereTwice() {
        assertThat(Rules.OF_SLOTS.names()).doesNotContainAnyElementsOf(Rules.OF_WORKERS.names());
    }

    /** CI has promtool; whoever has not sees the test skipped. */
    private static void assumePromtool() throws IOException, InterruptedException {
        boolean there = run(List.of("sh", "-c", "command -v promtool"), "").exitCode == 0;
        if (!"true".equals(System.getenv("CI"))) {
            assumeThat(there).as("promtool is installed").isTrue();
        }
    }

    private record Outcome(int exitCode, String output) {}

    private static Outcome run(List<String> command, String name) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .directory(FOLDER.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).as(name).isTrue();
        return new Outcome(process.exitValue(), output);
    }

    @ParameterizedTest
    @ValueSource(strings = {"outbox-slots.json", "outbox-pipeline.json"})
    void theDashboardShowsOnlyMetricsThatAreProduced(String dashboard) throws IOException {
        Set<String> produced =
                Arrays.stream(Metric.values()).map(Metric::queryName).collect(Collectors.toSet());

        Set<String> used = Pattern.compile("outbox_slot_[a-z_]+")
                .matcher(Files.readString(Path.of("grafana", dashboard)))
                .results()
                .map(MatchResult::group)
                .collect(Collectors.toSet());

        assertThat(used).isNotEmpty().isSubsetOf(produced);
    }

    @ParameterizedTest
    @ValueSource(strings = {"outbox-slots.json", "outbox-pipeline.json"})
    void theDashboardsQueriesCanBeRead(String dashboard, @TempDir Path folder) throws Exception {
        assumePromtool();
        List<String> queries = new ObjectMapper()
                .readTree(Path.of("grafana", dashboard).toFile())
                .findValuesAsText("expr");
        StringBuilder rules = new StringBuilder("groups: [{name: queries, rules: [\n");
        for (int i = 0; i < queries.size(); i++) {
            rules.append("{record: query_%d, expr: '%s'},%n".formatted(i, queries.get(i)));
        }
        Path file = Files.writeString(folder.resolve("queries.yml"), rules.append("]}]"));

        Outcome check = run(List.of("promtool", "check", "rules", file.toString()), "check");

        assertThat(queries).isNotEmpty();
        assertThat(check.exitCode).as(check.output).isZero();
    }

    /** Those that are there for a rule repeat what another one shows. */
    @Test
    void theDashboardsShowAllMetrics() throws IOException {
        Set<Metric> forRules = EnumSet.of(
                Metric.DEAD_LETTERS_RECENTLY,
                Metric.CONNECTOR_RESTARTS_RECENTLY,
                Metric.OUTBOX_PARTITIONS_AHEAD_RATIO,
                Metric.SAMPLES);
        String dashboards = Files.readString(Path.of("grafana/outbox-slots.json"))
                + Files.readString(Path.of("grafana/outbox-pipeline.json"));

        assertThat(EnumSet.complementOf(EnumSet.copyOf(forRules)))
                .allSatisfy(metric -> assertThat(dashboards).containsPattern(metric.queryName() + "\\b"));
    }
}
