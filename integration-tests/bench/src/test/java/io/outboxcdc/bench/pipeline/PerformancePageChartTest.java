package io.outboxcdc.bench.pipeline;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** Generates the manual's chart from the published result of {@code bench pipeline --json}. */
class PerformancePageChartTest {

    private static final Path DOCS = Path.of("..", "..", "docs");
    private static final int PANEL_WIDTH = 405;
    private static final int PANEL_HEIGHT = 170;
    private static final int LONGEST_BAR = 215;

    @Test
    void theChartShowsThePublishedRun() throws IOException {
        String chart = chart(new ObjectMapper()
                .readTree(DOCS.resolve("reference/performance.json").toFile()));
        if (Boolean.getBoolean("docs.write")) {
            Files.writeString(DOCS.resolve("drain.svg"), chart);
        }

        assertThat(DOCS.resolve("drain.svg"))
                .as("stale; run this test with -Ddocs.write=true")
                .hasContent(chart);
    }

    private static String chart(JsonNode report) {
        Map<String, List<JsonNode>> panels = new LinkedHashMap<>();
        for (JsonNode result : report.get("results")) {
            String scenario = result.get("scenario").asText();
            if (result.get("figure").asText().equals("events_per_second")) {
                panels.computeIfAbsent(scenario, _ -> new ArrayList<>()).add(result);
            }
        }
        StringBuilder svg =
                new StringBuilder(String.format(Locale.ROOT, """
                <svg xmlns="http://www.w3.org/2000/svg" width="820" height="%d" font-family="sans-serif" font-size="13">
                <rect width="100%%" height="100%%" fill="#fff"/>
                <text x="14" y="24" font-size="15" font-weight="bold">Backlog drain: thousand events per second, median and range</text>
                """, 40 + (panels.size() + 1) / 2 * PANEL_HEIGHT));
        int index = 0;
        for (Map.Entry<String, List<JsonNode>> panel : panels.entrySet()) {
            svg.append("<g transform=\"translate(%s %s)\">"
                            .formatted(14 + index % 2 * PANEL_WIDTH, 56 + index / 2 * PANEL_HEIGHT))
                    .append("<text font-weight=\"bold\">" + panel.getKey() + "</text>\n")
                    .append(bars(panel.getValue()))
                    .append("</g>\n");
            index++;
        }
        return svg + "</svg>\n";
    }

    private static String bars(List<JsonNode> results) {
        double scale = LONGEST_BAR
                / results.stream()
                        .mapToDouble(result -> result.get("max").asDouble())
                        .max()
                        .orElseThrow();
        StringBuilder bars = new StringBuilder();
        int top = 10;
        for (JsonNode result : results) {
            String contender = result.get("contender").asText();
            double median = result.get("median").asDouble();
            bars.append(String.format(
                    Locale.ROOT,
                    """
                    <g transform="translate(110 %d)"><text x="-110" y="13">%s</text><rect width="%.0f" height="17" fill="%s"/>\
                    <path d="M%.0f 8.5H%.0f" stroke="#222"/><text x="%<.0f" dx="5" y="13">%.1f</text></g>
                    """,
                    top,
                    contender,
                    median * scale,
                    contender.matches("ours.*|relay") ? "#3b82d6" : "#a3adb8",
                    result.get("min").asDouble() * scale,
                    result.get("max").asDouble() * scale,
                    median / 1000));
            top += 22;
        }
        return bars.toString();
    }
}
