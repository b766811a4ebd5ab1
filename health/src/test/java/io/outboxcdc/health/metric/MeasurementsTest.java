package io.outboxcdc.health.metric;

import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.HealthSample.ClusterStatus;
import io.outboxcdc.health.sample.HealthSample.DatabaseStatus;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.sample.SlotStatus.Measures;
import io.outboxcdc.health.state.Observation;
import io.outboxcdc.health.state.SampleBuilder;
import io.outboxcdc.health.state.SlotState;
import io.outboxcdc.health.state.StateFinding;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;

import static io.outboxcdc.health.state.SampleBuilder.NOW;
import static io.outboxcdc.health.state.SampleBuilder.healthy;
import static org.assertj.core.api.Assertions.assertThat;

/** Metrics keep reporting a fault while its source cannot be read. */
class MeasurementsTest {

    private static final long GB = 1L << 30;

    @Test
    void aPublicationStaysBrokenWhileTheDatabaseCannotBeRead() {
        Observation broken = healthy().publicationWithoutTable().build();
        Observation silent = healthy().unreadable("refused");
        DatabaseStatus database = new DatabaseStatus(
                "shop", silent.server(), broken.server().value(), OptionalDouble.empty(), List.of(), Map.of());
        SlotStatus slot = new SlotStatus(new StateFinding(SlotState.UNKNOWN, "", ""), NOW, silent, Measures.NONE);

        assertThat(measured(
                        Metric.PUBLICATION_INTACT,
                        new HealthSample(NOW, Duration.ZERO, List.of(database), List.of(slot), List.of())))
                .isZero();
    }

    @Test
    void aTaskStaysFailedWhileConnectCannotBeRead() {
        ConnectorFacts failed =
                healthy().taskFailure("no room").build().connectorFacts().orElseThrow();
        ClusterStatus cluster = new ClusterStatus(
                "main",
                Reading.unknown("refused"),
                Map.of("outbox", failed),
                List.of("outbox"),
                Optional.empty(),
                List.of());

        assertThat(measured(
                        Metric.CONNECTOR_FAILED_TASKS,
                        new HealthSample(NOW, Duration.ZERO, List.of(), List.of(), List.of(cluster))))
                .isEqualTo(1);
    }

    /** One connector fault must raise one alert, and an abandoned standby must raise its own. */
    @Test
    void walOfAWatchedSlotIsNotAttributedToOtherHolders() {
        assertThat(heldByOthers(healthy().retained(GB))).isZero();
        assertThat(heldByOthers(healthy().retained(3 * GB).standbyHolds(2 * GB)))
                .isEqualTo(2.0 * GB);
    }

    private static double heldByOthers(SampleBuilder builder) {
        Observation sample = builder.build();
        DatabaseStatus database = new DatabaseStatus(
                "shop", sample.server(), sample.server().value(), OptionalDouble.empty(), List.of(), Map.of());
        SlotStatus slot = new SlotStatus(new StateFinding(SlotState.OK, "", ""), NOW, sample, Measures.NONE);
        return measured(
                Metric.WAL_HELD_BY_OTHERS_BYTES,
                new HealthSample(NOW, Duration.ZERO, List.of(database), List.of(slot), List.of()));
    }

    private static double measured(Metric metric, HealthSample healthSample) {
        ActionCounts none = new ActionCounts(Map.of(), Map.of(), Map.of());
        return Measurements.of(healthSample, new Measurements.Extras(1, none, new KafkaHistory(), Map.of())).stream()
                .filter(found -> found.metric() == metric)
                .findFirst()
                .orElseThrow()
                .value();
    }
}
