package io.outboxcdc.bench.pipeline;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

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
import java.util.function.ToDoubleFunction;

/** The samples of a run, with their medians, ranges and ratios to a baseline. */
public final class PipelineReport {

    private static final String ROW = "%-68s %9s %9s %9s %6s%n";

    private final Plan plan;
    private final String delay;
    private final Map<Group, Map<String, Series>> samples =
            new TreeMap<>(Comparator.comparing(Group::scenario).thenComparing(Group::figure));

    private record Group(Scenario scenario, Figure figure) {

        /** The contender to compare with: the best tuning of Debezium by this summary and with equal compression, or the writer without events. */
        Optional<Baseline> baseline(
                String contender, Map<String, Series> contenders, ToDoubleFunction<Series> summary) {
            List<String> candidates =
                    scenario == Scenario.WRITER ? List.of(WriterCost.baseline(figure).label) : tuningsFor(contender);
            Comparator<Baseline> ascending = Comparator.comparingDouble(Baseline::value);
            return contenders.entrySet().stream()
                    .filter(each -> candidates.contains(each.getKey()))
                    .map(each -> new Baseline(each.getKey(), summary.applyAsDouble(each.getValue())))
                    .min(figure.isBetterWhenHigher() ? ascending.reversed() : ascending)
                    .filter(best -> best.value() != 0);
        }
    }

    private static List<String> tuningsFor(String contender) {
        return contender.endsWith("-lz4")
                ? List.of(Publisher.STOCK_LZ4.toString())
                : List.of(Publisher.STOCK_TUNED.toString(), Publisher.STOCK_EAGER.toString());
    }

    private record Baseline(String contender, double value) {}

    PipelineReport(Plan plan, String delay) {
        this.plan = plan;
        this.delay = delay;
    }

    void add(Scenario scenario, String contender, Measurement measured) {
        for (Figure figure : measured.figures().keySet()) {
            samples.computeIfAbsent(new Group(scenario, figure), _ -> new LinkedHashMap<>())
                    .computeIfAbsent(contender, _ -> new Series(figure))
                    .add(measured);
        }
    }

    public String text() {
        StringBuilder text = new StringBuilder();
        samples.forEach((group, contenders) -> {
            String title = group.scenario + ": " + group.figure.title;
            if (group.figure.isPercentile()) {
                text.append(table(title, "pooled", group, contenders, Series::value));
            }
            text.append(table(title, "median", group, contenders, Series::median));
        });
        return text
                + "Rounds: up to %s, or %s without a target. Ratios compare the first column with the better of %s and %s, for lz4 with %s, and for the writer with the last row.%n"
                        .formatted(
                                plan.rounds(),
                                plan.otherRounds(),
                                Publisher.STOCK_TUNED,
                                Publisher.STOCK_EAGER,
                                Publisher.STOCK_LZ4)
                + distance();
    }

    private String distance() {
        if (samples.keySet().stream()
                .allMatch(group -> group.scenario.shape.roundTrip().isZero())) {
            return "";
        }
        return delay.equals(Delay.Proxy.KIND)
                ? "A proxy added the round trips, which hides the limits of socket buffers. To delay IP packets instead, run this command as root with unshare --net.\n"
                : "Delayed IP packets added the round trips.\n";
    }

    private static String table(
            String title,
            String column,
            Group group,
            Map<String, Series> contenders,
            ToDoubleFunction<Series> summary) {
        StringBuilder table = new StringBuilder(ROW.formatted(title, column, "min", "max", "ratio"));
        contenders.forEach((contender, series) -> table.append(ROW.formatted(
                "  " + contender,
                number(summary.applyAsDouble(series)),
                number(Collections.min(series.rounds())),
                number(Collections.max(series.rounds())),
                group.baseline(contender, contenders, summary)
                        .map(base -> String.format(Locale.ROOT, "%.2f", summary.applyAsDouble(series) / base.value()))
                        .orElse("-"))));
        return table.toString();
    }

    /** Writes one object, with an entry in {@code results} for each scenario, figure and contender. */
    public void writeJson(Path file) throws IOException {
        ObjectMapper mapper = new ObjectMapper();
        ObjectNode report = mapper.createObjectNode()
                .put("java", System.getProperty("java.vm.version"))
                .put("processors", Runtime.getRuntime().availableProcessors())
                .put("delay", delay)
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
                    .put("median", series.median())
                    .put("min", Collections.min(series.rounds()))
                    .put("max", Collections.max(series.rounds()))
                    .putPOJO("samples", series.rounds());
            if (group.figure.isPercentile()) {
                result.put("pooled", series.value()).put("pooled_events", series.pooledEvents());
                group.baseline(contender, contenders, Series::median)
                        .ifPresent(base -> result.put("median_ratio", series.median() / base.value()));
            }
            group.baseline(contender, contenders, Series::value)
                    .ifPresent(base ->
                            result.put("baseline", base.contender()).put("ratio", series.value() / base.value()));
        }));
        mapper.writerWithDefaultPrettyPrinter().writeValue(file.toFile(), report);
    }

    static String number(double value) {
        return String.format(Locale.ROOT, value < 100 ? "%.1f" : "%,.0f", value);
    }

    /** Unlike the mean, the median is unaffected by one noisy sample. */
    public static double median(List<Double> values) {
        List<Double> sorted = values.stream().sorted().toList();
        return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
    }
}
