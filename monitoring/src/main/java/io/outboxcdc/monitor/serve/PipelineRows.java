package io.outboxcdc.monitor.serve;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.health.metric.Metric;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.TimeLag;
import io.outboxcdc.health.state.TimeSeries.Point;
import io.outboxcdc.health.verdict.AlertCondition;
import io.outboxcdc.health.verdict.Health;
import io.outboxcdc.health.verdict.Stage;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.postgres.table.AuditFacts;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The overview: one row per pipeline, which covers all its shards. A figure that is unknown is left out. */
record PipelineRows(View view) {
    void addTo(ArrayNode rows) {
        Map<String, List<SlotStatus>> pipelines = view.healthSample().slots().stream()
                .filter(slot -> !slot.expected().isDiscovered())
                .collect(Collectors.groupingBy(
                        slot -> slot.expected().pipelineKey(), LinkedHashMap::new, Collectors.toList()));
        pipelines.forEach((key, shards) -> figures(
                row(
                        rows,
                        key,
                        shards.stream().map(slot -> slot.expected().key()).toList()),
                shards));
        view.healthSample().databases().stream()
                .map(HealthSample.DatabaseStatus::name)
                .filter(view.health().pipelines()::containsKey)
                .forEach(name -> sum(
                        Metric.HELD_AGGREGATES, List.of(List.of(name, "")), row(rows, name, List.of(name)), "holds"));
    }

    /** {@code parts} are the keys of the pipeline's stages. */
    private ObjectNode row(ArrayNode rows, String key, List<String> parts) {
        Overview overview = new Overview(view);
        Health verdict = Health.worst(Stream.concat(
                parts.stream()
                        .flatMap(part -> view.health().pipelines().getOrDefault(part, List.of()).stream())
                        .map(Stage::health),
                view.health().alerts().stream()
                        .filter(condition ->
                                overview.pipelines(condition.labels()).contains(key))
                        .map(AlertCondition::health)));
        ObjectNode row = rows.addObject().put("pipeline", key).put("verdict", verdict.name());
        parts.forEach(row.putArray("parts")::add);
        return row;
    }

    private void figures(ObjectNode row, List<SlotStatus> shards) {
        ExpectedSlot first = shards.get(0).expected();
        List<Point> rates = view.histories().points(first.key() + "/rate", ChartRange.HOUR);
        if (!rates.isEmpty()) {
            row.put("rate", rates.getLast().value() / 1000.0);
        }
        if (shards.stream().allMatch(slot -> slot.observation().slot().isPresent())) {
            List<TimeLag> lags =
                    shards.stream().map(slot -> slot.measures().lag()).toList();
            row.put(
                    "lag_seconds",
                    lags.stream().mapToDouble(TimeLag::seconds).max().orElse(0));
            row.put("lag_at_least", lags.stream().anyMatch(TimeLag::atLeast));
            // Each shard's estimate is for the whole outbox.
            shards.stream()
                    .flatMap(slot ->
                            view.histories().points(slot.expected().key() + "/undelivered", ChartRange.HOUR).stream())
                    .mapToLong(Point::value)
                    .average()
                    .ifPresent(events -> row.put("waiting", Math.round(events)));
        }
        List<List<String>> labels = shards.stream()
                .map(slot -> List.of(first.database(), slot.expected().slot()))
                .toList();
        sum(Metric.DEAD_LETTERS_UNRESOLVED, labels, row, "dead_letters");
        sum(Metric.HELD_AGGREGATES, labels, row, "holds");
        sum(Metric.AUDIT_MISSING_EVENTS, labels, row, "missing");
        view.healthSample()
                .lastKnown(first)
                .map(server -> server.audits().get(first.slot()))
                .flatMap(AuditFacts::progress)
                .ifPresent(progress -> row.put("audit_age_seconds", progress.ageSeconds()));
    }

    private void sum(Metric metric, List<List<String>> labels, ObjectNode row, String name) {
        view.measurements().stream()
                .filter(found -> found.metric() == metric && labels.contains(found.labels()))
                .map(found -> (long) found.value())
                .reduce(Long::sum)
                .ifPresent(total -> row.put(name, total));
    }
}
