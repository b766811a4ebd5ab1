package io.outboxcdc.it.monitor;

import io.outboxcdc.it.fixture.DocumentedBlocks;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.WatchedPipeline;
import io.outboxcdc.it.fixture.WorkerExporter;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Runs the JMX exporter in a real worker beside the monitor, and checks that every metric of the dashboards and alerts
 * exists.
 */
@Tag("full")
class ConnectMetricsIT {

    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String GROUP = "billing";
    private static final Pattern METRIC =
            Pattern.compile("\\b(?:debezium|kafka_connect|outbox_router|outbox_slot)_[a-z_]*[a-z]\\b");

    @TempDir
    static Path folder;

    @AutoClose
    private static WatchedPipeline watched;

    private static String exporter;

    @BeforeAll
    static void start() throws Exception {
        watched = WatchedPipeline.startOwn(folder, Map.of("connect.main.consumer.groups", GROUP));
        exporter = WorkerExporter.attach(watched.pipeline().stack().connectProcess())
                .toString();
        watched.outbox().insert(OutboxRow.of("invoice"));
        watched.outbox().insert(OutboxRow.of("invoice"));
        watched.outbox().insertUnchecked(OutboxRow.of("no/topic").key("held"));
        watched.commitFirst(GROUP, "outbox.event.invoice");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "monitoring/grafana/outbox-pipeline.json",
                "monitoring/prometheus/outbox-connect-alerts.yml",
                "docs/how-to/monitoring.md#monitor-the-worker"
            })
    void everyMetricThatIsNamedIsProduced(String file) {
        Set<String> named = METRIC.matcher(DocumentedBlocks.text(file))
                .results()
                .map(MatchResult::group)
                .collect(Collectors.toCollection(TreeSet::new));

        assertThat(named).isNotEmpty();
        await().atMost(SOON).untilAsserted(() -> assertThat(produced()).containsAll(named));
    }

    @Test
    void everythingThatTheRouterCountsIsThere() throws IOException {
        String page = DocumentedBlocks.text("docs/reference/connector-settings.md#metrics");
        List<String> expected = page.lines()
                .filter(line -> line.startsWith("| `"))
                .flatMap(line -> series(line.split("\\|", -1)))
                .toList();

        assertThat(expected).hasSizeGreaterThan(20);
        assertThat(watched.text(exporter).lines())
                .extracting(line -> line.replaceAll(" \\S+$", ""))
                .containsAll(expected);
    }

    @Test
    void rowOutcomesAreCountedUnderTheConnectorsName() throws Exception {
        await().atMost(SOON)
                .untilAsserted(
                        () -> assertThat(watched.text(exporter))
                                .contains("outbox_router_published_total{connector=\"outbox\",task=\"0\"} 2.0\n")
                                .contains(
                                        "outbox_router_dead_letter_total{connector=\"outbox\",reason=\"TOPIC_ILLEGAL\",task=\"0\"} 1.0\n"));
    }

    /** The exporter tells two attributes that fall into one series apart by a label that no query expects. */
    @Test
    void noSeriesStandsForTwoThings() {
        assertThat(watched.text(exporter)).doesNotContain("_objectname");
    }

    @Test
    void theLagOfAConsumerGroupIsWhatItHasNotCommitted() {
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(lags())
                        .singleElement()
                        .asString()
                        .startsWith(
                                "outbox_slot_consumer_lag_records{cluster=\"main\",group=\"billing\",topic=\"outbox.event.invoice\"}")
                        .satisfies(line -> assertThat(Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                                .isPositive()));
    }

    private static List<String> lags() {
        return watched.text(watched.monitor().url() + "metrics")
                .lines()
                .filter(line -> line.startsWith("outbox_slot_consumer_lag_records"))
                .toList();
    }

    /** Of a row of the router's reference page: attribute, tags. */
    private static Stream<String> series(String... cells) {
        String name = "outbox_router_" + cells[1].strip().replace("`", "").replace('-', '_');
        if (cells[2].isBlank()) {
            return Stream.of(name + "{connector=\"outbox\",task=\"0\"}");
        }
        return Arrays.stream(cells[2].replace("`", "").split(",", -1))
                .map(tag -> tag.strip().split("=", 2))
                .map(tag -> "%s{connector=\"outbox\",%s=\"%s\",task=\"0\"}".formatted(name, tag[0], tag[1]));
    }

    private static Set<String> produced() {
        return (watched.text(exporter) + watched.text(watched.monitor().url() + "metrics"))
                .lines()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.split("[{ ]", 2)[0])
                .collect(Collectors.toSet());
    }
}
