package io.outboxcdc.bench.pipeline;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;

class PipelineReportTest {

    @Test
    void reportsMedianRangeAndRatioToTunedDebezium(@TempDir Path folder) throws IOException {
        PipelineReport report =
                new PipelineReport(new Plan(Set.of(), Set.of(), 3, 3, Map.of(), 30_000, 2, true), "packets");
        for (double rate : List.of(9000.0, 1000.0, 3000.0)) {
            report.add(Scenario.DRAIN_4KB_X1, "ours", new Measurement(Map.of(Figure.EVENTS_PER_SECOND, rate)));
        }
        for (double rate : List.of(2500.0, 1500.0)) {
            report.add(Scenario.DRAIN_4KB_X1, "stock-tuned", new Measurement(Map.of(Figure.EVENTS_PER_SECOND, rate)));
        }
        report.add(Scenario.LATENCY, "ours", new Measurement(Map.of(Figure.P50_MS, 12.34)));

        report.writeJson(folder.resolve("report.json"));

        JsonNode results = new ObjectMapper()
                .readTree(folder.resolve("report.json").toFile())
                .get("results");
        assertThat(results)
                .extracting(result -> result.get("median").asDouble())
                .containsExactly(3000.0, 2000.0, 12.34);
        assertThat(results.findValuesAsText("ratio")).containsExactly("1.5", "1.0");
        assertThat(report.text())
                .containsPattern("ours +3,000 +1,000 +9,000 +1.50")
                .containsPattern("12.3 +-");
    }

    @Test
    void aPercentileAndItsRatioCoverTheEventsOfAllRounds(@TempDir Path folder) throws IOException {
        PipelineReport report =
                new PipelineReport(new Plan(Set.of(), Set.of(), 3, 3, Map.of(), 30_000, 2, true), "packets");
        for (double millis : List.of(5.0, 80.0, 5.0)) {
            report.add(Scenario.LATENCY, "ours", roundOf(millis));
            report.add(Scenario.LATENCY, "stock-tuned", roundOf(10));
        }

        report.writeJson(folder.resolve("report.json"));

        JsonNode json =
                new ObjectMapper().readTree(folder.resolve("report.json").toFile());
        assertThat(json.findValuesAsText("median")).containsExactly("5.0", "10.0", "5.0", "10.0");
        assertThat(json.findValuesAsText("pooled")).containsExactly("5.0", "10.0", "80.0", "10.0");
        assertThat(json.findValuesAsText("pooled_events")).containsOnly("300");
        assertThat(report.text())
                .containsPattern("ours +80.0 +5.0 +80.0 +8.00")
                .containsPattern("ours +5.0 +5.0 +80.0 +0.50");
        assertThat(json.findValuesAsText("median_ratio")).containsExactly("0.5", "1.0", "0.5", "1.0");
    }

    @Test
    void eachRowIsComparedWithTheBetterTuningOfDebezium(@TempDir Path folder) throws IOException {
        PipelineReport report =
                new PipelineReport(new Plan(Set.of(), Set.of(), 1, 1, Map.of(), 30_000, 2, true), "packets");
        Map.of("stock-tuned", 20.0, "stock-eager", 10.0)
                .forEach((contender, value) -> report.add(
                        Scenario.LATENCY,
                        contender,
                        new Measurement(Map.of(Figure.EVENTS_PER_SECOND, value, Figure.P50_MS, value))));

        report.writeJson(folder.resolve("report.json"));

        assertThat(new ObjectMapper()
                        .readTree(folder.resolve("report.json").toFile())
                        .findValuesAsText("baseline"))
                .containsExactly("stock-tuned", "stock-tuned", "stock-eager", "stock-eager");
    }

    @Test
    void aContenderIsComparedAtEqualCompressionAndTheReportNamesTheDelay(@TempDir Path folder) throws IOException {
        PipelineReport report =
                new PipelineReport(new Plan(Set.of(), Set.of(), 1, 1, Map.of(), 30_000, 2, true), "proxy");
        Map.of("ours", 30.0, "stock-tuned", 20.0, "ours-lz4", 40.0, "stock-lz4", 50.0)
                .forEach((contender, rate) -> report.add(
                        Scenario.DISTANT_3P, contender, new Measurement(Map.of(Figure.EVENTS_PER_SECOND, rate))));

        report.writeJson(folder.resolve("report.json"));

        assertThat(report.text())
                .containsPattern("ours .* 1.50")
                .containsPattern("ours-lz4 .* 0.80")
                .contains("unshare --net");
        assertThat(new ObjectMapper()
                        .readTree(folder.resolve("report.json").toFile())
                        .get("delay")
                        .asText())
                .isEqualTo("proxy");
    }

    private static Measurement roundOf(double millis) {
        List<Double> latencies = Collections.nCopies(100, millis);
        return new Measurement(Latency.percentiles(latencies), latencies);
    }
}
