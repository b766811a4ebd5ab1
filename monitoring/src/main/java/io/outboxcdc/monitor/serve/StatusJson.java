package io.outboxcdc.monitor.serve;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.Forecast;
import io.outboxcdc.health.state.OutboxFacts;
import io.outboxcdc.health.state.SlotState;
import io.outboxcdc.health.verdict.AlertCondition;
import io.outboxcdc.health.verdict.Health;
import io.outboxcdc.health.verdict.Stage;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.connect.RunState;
import io.outboxcdc.pipeline.connect.TaskFailure;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** {@code /api/status}, which is a stable API. Jackson writes these records, with their components' names in snake case. */
record StatusJson(
        List<Slot> slots,
        List<Connector> connectors,
        Health verdict,
        Map<String, List<Stage>> pipelines,
        List<AlertCondition> conditions) {

    /** An empty {@code Optional} is left out. */
    static final ObjectMapper JSON = JsonMapper.builder()
            .addModule(new Jdk8Module())
            .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
            .withConfigOverride(
                    Optional.class,
                    type -> type.setIncludeAsProperty(JsonInclude.Value.construct(
                            JsonInclude.Include.NON_ABSENT, JsonInclude.Include.USE_DEFAULTS)))
            .build();

    /** {@code etaSeconds} is null when nothing is foreseeable. */
    record Slot(
            String database,
            String slot,
            SlotState state,
            String cause,
            long retainedBytes,
            long unconfirmedBytes,
            double lagSeconds,
            @Nullable Double etaSeconds,
            Optional<List<OutboxFacts.Partition>> partitions) {

        static Slot of(HealthSample sample, SlotStatus slot) {
            SlotStatus.Measures measures = slot.measures();
            return new Slot(
                    slot.expected().database(),
                    slot.expected().slot(),
                    slot.finding().state(),
                    slot.finding().cause(),
                    measures.retainedBytes(),
                    measures.unconfirmedBytes(),
                    measures.lag().seconds(),
                    measures.forecast().first().map(Forecast.Event::seconds).orElse(null),
                    outbox(sample, slot).map(OutboxFacts::partitions).filter(partitions -> !partitions.isEmpty()));
        }
    }

    record Connector(String cluster, String connector, String state, Optional<String> cause, List<Task> tasks) {

        static Connector of(HealthSample.ClusterStatus cluster, String name) {
            Optional<ReportedState> reported =
                    cluster.reading().value().map(all -> all.get(name)).map(ConnectorFacts::reported);
            Optional<String> failure = cluster.reading().reason();
            String state = failure.isPresent()
                    ? "UNKNOWN"
                    : reported.map(found -> found.connector().name()).orElse("MISSING");
            List<Task> tasks = reported.stream()
                    .flatMap(found -> found.tasks().stream())
                    .map(task ->
                            new Task(task.id(), task.state(), task.failure().map(TaskFailure::cause)))
                    .toList();
            return new Connector(cluster.name(), name, state, failure.or(cluster::kafkaFailure), tasks);
        }
    }

    record Task(int id, RunState state, Optional<String> cause) {}

    static StatusJson of(View view) {
        HealthSample sample = view.healthSample();
        List<Connector> connectors = sample.clusters().stream()
                .flatMap(cluster -> cluster.watched().stream().map(name -> Connector.of(cluster, name)))
                .toList();
        List<Slot> slots =
                sample.slots().stream().map(slot -> Slot.of(sample, slot)).toList();
        return new StatusJson(
                slots,
                connectors,
                view.health().verdict(),
                view.health().pipelines(),
                view.health().alerts());
    }

    static Optional<OutboxFacts> outbox(HealthSample sample, SlotStatus slot) {
        return sample.lastKnown(slot.expected())
                .filter(_ -> slot.expected().servesOutbox())
                .map(facts -> facts.outboxes().get(slot.expected().slot()));
    }
}
