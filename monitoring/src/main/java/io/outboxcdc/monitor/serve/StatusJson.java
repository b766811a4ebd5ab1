package io.outboxcdc.monitor.serve;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.health.metric.Measurement;
import io.outboxcdc.health.metric.Metric;
import io.outboxcdc.health.sample.HealthSample.ClusterStatus;
import io.outboxcdc.health.sample.HealthSample.DatabaseStatus;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.Forecast;
import io.outboxcdc.health.state.OutboxFacts;
import io.outboxcdc.health.state.RelayFacts;
import io.outboxcdc.health.state.ServerFacts;
import io.outboxcdc.health.state.ServerFacts.Holder;
import io.outboxcdc.health.state.SlotState;
import io.outboxcdc.health.state.TimeSeries.Point;
import io.outboxcdc.health.verdict.Stage;
import io.outboxcdc.monitor.alert.Alert;
import io.outboxcdc.monitor.alert.Causes;
import io.outboxcdc.monitor.alert.Diagnosis;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.check.finding.CommandHints;
import io.outboxcdc.pipeline.connect.TaskFailure;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** The last sample as JSON. The status is a stable API, while the detail is only for the monitor's page. */
final class StatusJson {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int USUAL_SEGMENTS = 4;

    private StatusJson() {}

    /** {@code {"slots": [...], "connectors": [...]}}; {@code eta_seconds} is null when nothing is foreseeable. */
    static String status(View view) {
        ObjectNode status = JSON.createObjectNode();
        ArrayNode slots = status.putArray("slots");
        view.healthSample().slots().forEach(slot -> slot(slots.addObject(), view, slot));
        health(status, view);
        return status.toString();
    }

    private static void health(ObjectNode json, View view) {
        ArrayNode connectors = json.putArray("connectors");
        view.healthSample().clusters().forEach(cluster -> connectors(connectors, cluster));
        json.put("verdict", view.health().verdict().name());
        json.set("pipelines", JSON.valueToTree(view.health().pipelines()));

        json.set("conditions", JSON.valueToTree(view.health().alerts()));
    }

    /** The bytes of WAL that a healthy standby or archiver can briefly retain. */
    private static long usual(DatabaseStatus database) {
        return database.lastKnown()
                .map(server -> USUAL_SEGMENTS * server.settings().walSegmentBytes())
                .orElse(0L);
    }

    /** Describes the progress of a database's polling relays; empty if it has none. */
    private static Optional<String> relay(DatabaseStatus database) {
        return database.lastKnown()
                .flatMap(ServerFacts::relay)
                .map(relay -> relay.value()
                        .map(RelayFacts::describe)
                        .orElse(relay.reason().orElse("")));
    }

    private static ObjectNode slot(ObjectNode json, View view, SlotStatus slot) {
        json.put("database", slot.expected().database());
        json.put("slot", slot.expected().slot());
        json.put("state", slot.finding().state().name());
        json.put("cause", slot.finding().cause());
        json.put("retained_bytes", slot.measures().retainedBytes());
        json.put("unconfirmed_bytes", slot.measures().unconfirmedBytes());
        json.put("lag_seconds", slot.measures().lag().seconds());
        Optional<Forecast.Event> first = slot.measures().forecast().first();
        json.put("eta_seconds", first.map(Forecast.Event::seconds).orElse(null));
        outbox(view, slot)
                .map(OutboxFacts::partitions)
                .filter(partitions -> !partitions.isEmpty())
                .ifPresent(partitions -> json.set("partitions", JSON.valueToTree(partitions)));
        return json;
    }

    private static void connectors(ArrayNode list, ClusterStatus cluster) {
        for (String name : cluster.watched()) {
            ObjectNode json = list.addObject();
            json.put("cluster", cluster.name());
            json.put("connector", name);
            Optional<ConnectorFacts> facts = cluster.reading().value().map(all -> all.get(name));
            json.put(
                    "state",
                    cluster.reading().reason().isPresent()
                            ? "UNKNOWN"
                            : facts.map(found -> found.reported().connector().name())
                                    .orElse("MISSING"));
            cluster.reading().reason().or(() -> cluster.kafkaFailure()).ifPresent(reason -> json.put("cause", reason));
            ArrayNode tasks = json.putArray("tasks");
            facts.ifPresent(found -> found.reported().tasks().forEach(task -> {
                ObjectNode one = tasks.addObject();
                one.put("id", task.id());
                one.put("state", task.state().name());
                task.failure().map(TaskFailure::cause).ifPresent(cause -> one.put("cause", cause));
            }));
        }
    }

    /**
     * The page's additional data, with charts for this range.
     *
     * @param pipeline the key of the one pipeline to chart. Without it, all are charted and ended alerts are omitted, because
     *     scripts search this text for the names of firing ones
     */
    static String detail(
            View view,
            Instant now,
            ChartRange range,
            Optional<String> pipeline,
            boolean tokenConfigured,
            UnaryOperator<Diagnosis> visible) {
        ObjectNode detail = JSON.createObjectNode();
        detail.put("time", view.healthSample().time().toEpochMilli());
        detail.put("now", now.toEpochMilli());
        Overview overview = new Overview(view);
        health(detail, view);
        view.health().pipelines().forEach((key, stages) -> {
            for (int i = 0; i < stages.size(); i++) {
                ((ObjectNode) detail.path("pipelines").path(key).path(i))
                        .put("brief", stages.get(i).brief());
            }
        });
        detail.put("token_configured", tokenConfigured);
        detail.set("notices", JSON.valueToTree(view.healthSample().notices()));
        detail.set("idle_jobs", JSON.valueToTree(view.idleJobs()));
        detail.set("receiver_failures", JSON.valueToTree(view.receiverFailures()));
        new PipelineRows(view).addTo(detail.putArray("overview"));
        detail.set("wal", JSON.valueToTree(SlotSummary.all(view.healthSample())));
        ArrayNode slots = detail.putArray("slots");
        for (SlotStatus slot : view.healthSample().slots()) {
            ObjectNode json = slot(slots.addObject(), view, slot);
            slot.expected().connector().ifPresent(connector -> json.put("connector", connector.toString()));
            json.put("health", Stage.slot(slot.finding()).health().name());
            Diagnosis cause = Causes.of(slot);
            cause.first(Diagnosis.Kind.CAUSE)
                    .ifPresent(sentence -> json.put("root_cause", sentence)
                            .put(
                                    "quotes_error",
                                    cause.first(Diagnosis.Kind.ERROR).isPresent()));
            slot.observation()
                    .recovery()
                    .filter(any -> slot.finding().state() == SlotState.CATCHING_UP && !json.has("root_cause"))
                    .ifPresent(progress -> json.put(
                            "root_cause",
                            "A slot recovery has published " + progress.published() + " of "
                                    + Words.count(progress.events(), "event") + "."));
            slot.nextLimit().ifPresent(limit -> json.put("time_left", limit.describe()));
            json.put("serves_outbox", slot.expected().servesOutbox());
            json.put("since", slot.since().toEpochMilli());
            json.put(
                    "next",
                    CommandHints.of(slot.expected()).complete(slot.finding().next()));
            json.put("lag_at_least", slot.measures().lag().atLeast());
            json.put(
                    "eta_event",
                    slot.measures().forecast().first().map(Forecast.Event::what).orElse(null));
            json.put(
                    "disk_known",
                    view.healthSample()
                            .lastKnown(slot.expected())
                            .map(server -> server.wal().diskFree().isPresent())
                            .orElse(false));
            Measurement.ofSlot(view.measurements(), Metric.HEARTBEAT_AGE_SECONDS, slot.expected())
                    .ifPresent(value -> json.put("heartbeat_age_seconds", value));
            Measurement.ofSlot(view.measurements(), Metric.DEAD_LETTERS_RECENTLY, slot.expected())
                    .ifPresent(value -> json.put("dead_letters_per_minute", value / 10));
            outbox(view, slot).ifPresent(outbox -> {
                ObjectNode table = json.putObject("outbox");
                table.put("estimated_rows", outbox.estimatedRows());
                table.put("bytes", outbox.bytes());
            });
            json.set("dead_letter_reasons", JSON.valueToTree(overview.deadLetters(slot.expected())));
            slot.measures()
                    .facts()
                    .flatMap(facts -> view.healthSample().lastKnown(slot.expected()))
                    .ifPresent(server -> server.settings()
                            .maxSlotWalKeepBytes()
                            .ifPresent(limit -> json.put("wal_limit_bytes", limit)));
            if (pipeline.isPresent() && !pipeline.get().equals(slot.expected().pipelineKey())) {
                continue;
            }
            for (String name : List.of("lag", "rate", "retained", "unconfirmed")) {
                ArrayNode line = json.putArray(name);
                for (Point point : view.histories().points(slot.expected().key() + "/" + name, range)) {
                    line.addArray().add(point.millis()).add(point.value());
                }
            }
        }
        ArrayNode databases = detail.putArray("databases");
        for (DatabaseStatus database : view.healthSample().databases()) {
            ObjectNode json = databases.addObject();
            json.put("database", database.name());
            ArrayNode preflight = json.putArray("preflight");
            database.preflight().forEach(preflight::add);
            relay(database).ifPresent(text -> json.put("relay", text));
            ArrayNode holders = json.putArray("other_wal_holders");
            view.healthSample().otherHolders(database).stream()
                    .filter(holder -> holder.retainedBytes() > usual(database))
                    .map(Holder::describe)
                    .forEach(holders::add);
        }
        new IncidentCards(view, visible).addTo(detail.putArray("incidents"), detail.putArray("alerts"));
        ArrayNode resolved = detail.putArray("resolved");
        for (Alert alert : pipeline.isPresent() ? view.resolved() : List.<Alert>of()) {
            ObjectNode json = resolved.addObject()
                    .put("name", alert.rule().alertName())
                    .put("since", alert.since().toEpochMilli());
            json.put("until", alert.resolved().orElseThrow().toEpochMilli());
            overview.pipelines(alert.labels()).forEach(json.putArray("pipelines")::add);
        }
        return detail.toString();
    }

    private static Optional<OutboxFacts> outbox(View view, SlotStatus slot) {
        return view.healthSample()
                .lastKnown(slot.expected())
                .filter(any -> slot.expected().servesOutbox())
                .map(facts -> facts.outboxes().get(slot.expected().slot()));
    }
}
