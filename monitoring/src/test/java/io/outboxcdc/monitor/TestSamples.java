package io.outboxcdc.monitor;

import io.outboxcdc.admin.internal.state.ConnectorFacts;
import io.outboxcdc.admin.internal.state.Reading;
import io.outboxcdc.health.internal.metric.KafkaHistory;
import io.outboxcdc.health.internal.metric.Measurement;
import io.outboxcdc.health.internal.metric.Measurements;
import io.outboxcdc.health.internal.sample.HealthSample;
import io.outboxcdc.health.internal.sample.HealthSample.ClusterStatus;
import io.outboxcdc.health.internal.sample.HealthSample.DatabaseStatus;
import io.outboxcdc.health.internal.sample.SlotStatus;
import io.outboxcdc.health.internal.sample.SlotStatus.Measures;
import io.outboxcdc.health.internal.state.Forecast;
import io.outboxcdc.health.internal.state.Observation;
import io.outboxcdc.health.internal.state.SampleBuilder;
import io.outboxcdc.health.internal.state.StateDecision;
import io.outboxcdc.health.internal.state.Thresholds;
import io.outboxcdc.health.internal.state.TimeLag;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;

/** Builds the sample of one database and cluster "main" around one slot. */
public final class TestSamples {

    private TestSamples() {}

    static HealthSample of(SampleBuilder builder) {
        return of(builder, Forecast.NONE);
    }

    public static HealthSample of(SampleBuilder builder, Forecast forecast) {
        return of(builder, forecast, forecast.diskFullSeconds());
    }

    static HealthSample of(SampleBuilder builder, Forecast forecast, OptionalDouble diskFullSeconds) {
        return of(builder.build(), forecast, diskFullSeconds);
    }

    /** Neither the database nor Connect answers. */
    static HealthSample unreadable() {
        return of(
                SampleBuilder.healthy().connectDown("refused").unreadable("refused"),
                Forecast.NONE,
                OptionalDouble.empty());
    }

    private static HealthSample of(Observation observation, Forecast forecast, OptionalDouble diskFullSeconds) {
        Measures measures = new Measures(
                observation.slot(), 0, 0, 0, new TimeLag(0, false), 0, 0, OptionalDouble.empty(), forecast, 0);
        SlotStatus slot = new SlotStatus(
                new StateDecision(Thresholds.USUAL).of(observation), observation.now(), observation, measures);
        DatabaseStatus database = new DatabaseStatus(
                observation.expected().database(),
                observation.server(),
                observation.server().value(),
                diskFullSeconds,
                List.of(),
                Map.of());
        Map<String, ConnectorFacts> connectors = observation
                .connectorFacts()
                .map(facts -> Map.of("outbox", facts))
                .orElse(Map.of());
        ClusterStatus cluster = new ClusterStatus(
                "main",
                observation
                        .connectFailure()
                        .map(Reading::<Map<String, ConnectorFacts>>unknown)
                        .orElse(Reading.known(connectors)),
                connectors,
                List.of("outbox"),
                observation.kafka().map(kafka -> kafka.map(facts -> Map.of("outbox", facts))),
                List.of());
        return new HealthSample(observation.now(), Duration.ZERO, List.of(database), List.of(slot), List.of(cluster));
    }

    static List<Measurement> measure(HealthSample sample) {
        return Measurements.of(sample, new Measurements.Extras(new KafkaHistory()));
    }
}
