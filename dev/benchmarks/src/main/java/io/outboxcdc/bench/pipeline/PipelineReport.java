package io.outboxcdc.bench.pipeline;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The samples of a run, with their medians, ranges and ratios to a baseline. */
public final class PipelineReport {

    private static final String ROW = "%-68s %9s %9s %9s %6s%n";

    private final Plan plan;
    private final Map<Group, Map<String, Series>> samples =
            new TreeMap<>(Comparator.comparing(Group::scenario).thenComparing(Group::figure));

    private record Group(Scenario scenario, Figure figure) {

        String baseline() {
            return scenario == Scenario.WRITER ? WriterCost.baseline(figure).label : Publisher.STOCK_TUNED.toString();
        }
    }

    PipelineReport(Plan plan) {
        this.plan = plan;
    }

    void add(Scenario scenario, String contender, Measurement measured) {
        for (Figure figure : measured.figures().keySet()) {
            samples.computeIfAbsent(new Group(scenario, figure), unused -> new LinkedHashMap<>())
                    .computeIfAbsent(contender, unused -> new Series(figure))
                    .add(measured);
        }
    }

    public String text() {
        StringBuilder text = new StringBuilder();
        samples.forEach((group, contenders) -> {
            String summary = group.figure.isPercentile() ? "pooled" : "median";
            text.append(ROW.formatted(group.scenario + ": " + group.figure.title, summary, "min", "max", "ratio"));
            contenders.forEach((contender, series) -> text.append(ROW.formatted(
                    "  " + contender,
                    number(series.value()),
                    number(Collections.min(series.rounds())),
                    number(Collections.max(series.rounds())),
                    ratio(series, contenders.get(group.baseline()))
                            .map(ratio -> String.format(Locale.ROOT, "%.2f", ratio))
                            .orElse("-"))));
        });
        return text
                + "Rounds: up to %s, or %s without a target. Ratios compare the first column with %s, or for the writer with the last row.%n"
                        .formatted(plan.rounds(), plan.otherRounds(), Publisher.STOCK_TUNED);
    }

    /** Writes one object, with an entry in {@code results} for each scenario, figure and contender. */
    public void writeJson(Path file) throws IOException {
        ObjectMapper mapper = new ObjectMapper();
        ObjectNode report = mapper.createObjectNode()
                .put("java", System.getProperty("java.vm.version"))
                .put("processors", Runtime.getRuntime().availableProcessors())
                .put("rounds", plan.rounds())
                .put("other_rounds", plan.otherRounds())
                .put("latency_seconds", plan.seconds())
                .put("held_events", plan.held())
                .put("backlog_events", plan.backlog());
        ArrayNode results = report.putArray("results");
        samples.forEach((group, contenders) -> contenders.forEach((contender, series) -> {
            ObjectNode result = results.addObject()
                    .put("scenario", group.scenario.toString())
                    .put("figure", group.figure.name().toLowerCase(Locale.ROOT))
                    .put("contender", contender)
                    .put("median", median(series.rounds()))
                    .put("min", Collections.min(series.rounds()))
                    .put("max", Collections.max(series.rounds()))
                    .putPOJO("samples", series.rounds());
            if (group.figure.isPercentile()) {
                result.put("pooled", series.value()).put("pooled_events", series.pooledEvents());
            }
            ratio(series, contenders.get(group.baseline()))
                    .ifPresent(ratio -> result.put("baseline", group.baseline()).put("ratio", ratio));
        }));
        mapper.writerWithDefaultPrettyPrinter().writeValue(file.toFile(), report);
    }

    static String number(double value) {
        return String.format(Locale.ROOT, value < 100 ? "%.1f" : "%,.0f", value);
    }

    private static Optional<Double> ratio(Series series, @Nullable Series baseline) {
        return Optional.ofNullable(baseline)
                .map(base -> series.value() / base.value())
                .filter(Double::isFinite);
    }

    /** Unlike the mean, the median is unaffected by one noisy sample. */
    public static double median(List<Double> values) {
        List<Double> sorted = values.stream().sorted().toList();
        return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
    }
}
