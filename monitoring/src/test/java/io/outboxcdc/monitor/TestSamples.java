package io.outboxcdc.monitor;

import io.outboxcdc.health.metric.KafkaHistory;
import io.outboxcdc.health.metric.Measurement;
import io.outboxcdc.health.metric.Measurements;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.HealthSample.ClusterStatus;
import io.outboxcdc.health.sample.HealthSample.DatabaseStatus;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.sample.SlotStatus.Measures;
import io.outboxcdc.health.state.Forecast;
import io.outboxcdc.health.state.Observation;
import io.outboxcdc.health.state.SampleBuilder;
import io.outboxcdc.health.state.StateDecision;
import io.outboxcdc.health.state.Thresholds;
import io.outboxcdc.health.state.TimeLag;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;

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

    static HealthSample of(Observation observation, Forecast forecast, OptionalDouble diskFullSeconds) {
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
        return new HealthSample(
                observation.now(),
                Duration.ZERO,
                List.of(database),
                List.of(slot),
                List.of(cluster),
                List.of(),
                observation.misdirection().stream().toList());
    }

    static List<Measurement> measure(HealthSample sample) {
        return Measurements.of(sample, new Measurements.Extras(new KafkaHistory()));
    }
}
