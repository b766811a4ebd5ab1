package io.outboxcdc.health.verdict;

import io.outboxcdc.health.state.Observation;
import io.outboxcdc.health.state.RelayFacts;
import io.outboxcdc.health.state.SampleBuilder;
import io.outboxcdc.health.state.SlotState;
import io.outboxcdc.health.state.StateDecision;
import io.outboxcdc.health.state.StateFinding;
import io.outboxcdc.health.state.Thresholds;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.kafka.GroupLag;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import static io.outboxcdc.health.state.SampleBuilder.healthy;
import static org.assertj.core.api.Assertions.assertThat;

class StageTest {
    @Test
    void aFaultMarksTheStageThatCausesIt() {
        assertThat(failing(healthy().build())).isEmpty();

        assertThat(failing(healthy().publicationWithoutTable().build())).containsExactly("Slot");
        assertThat(failing(healthy().connector("PAUSED", "PAUSED").build())).containsExactly("Connector");
        assertThat(failing(healthy().inactive().build())).containsExactly("Connector");
        assertThat(failing(healthy().inactive().kafkaDown().offsetUnreadable().build()))
                .containsExactly("Topics");
        // Connect reads Kafka, so only the monitor cannot.
        assertThat(failing(healthy().inactive().kafkaDown().build())).containsExactly("Connector");
        assertThat(failing(healthy().taskFailure("TOPIC_MISSING: gone").build()))
                .containsExactly("Connector", "Topics");
        assertThat(failing(healthy().taskFailure("STREAM_FAILED: reset").build()))
                .containsExactly("Connector");
    }

    @Test
    void anUnreadableStageIsUnknownWhileTheSlotAdvances() {
        assertThat(failing(healthy().unreadable("refused"))).isEmpty();
        assertThat(Stage.database(Reading.unknown("refused")).health()).isEqualTo(Health.UNKNOWN);
        assertThat(Stage.topics(healthy().kafkaDown().build(), Optional.empty()).health())
                .isEqualTo(Health.UNKNOWN);
    }

    @Test
    void unresolvedOrUnreadableCountsAreNotHealthy() {
        assertThat(Stage.topics(healthy().build(), Optional.of(Reading.known(51L)))
                        .health())
                .isEqualTo(Health.DEGRADED);
        assertThat(Stage.consumers(Reading.unknown("denied"), List.of()).health())
                .isEqualTo(Health.UNKNOWN);
        assertThat(Stage.relay(Reading.known(new RelayFacts(0, 0, 0, 0, List.of())))
                        .health())
                .isEqualTo(Health.FAILING);
    }

    @Test
    void consumersAreHealthyOnlyIfOneIsObserved() {
        assertThat(Stage.consumers(Reading.known(0L), List.of()).health()).isEqualTo(Health.NOT_MONITORED);
        assertThat(Stage.consumers(Reading.known(1L), List.of()).health()).isEqualTo(Health.DEGRADED);
        assertThat(Stage.consumers(Reading.known(0L), List.of(new GroupLag("mail", "orders", 0, true, 0)))
                        .health())
                .isEqualTo(Health.HEALTHY);
    }

    @Test
    void anOutboxConnectorWithoutTransformsIsNotHealthy() {
        String ours = "io.outboxcdc.router.OutboxConnector";
        Map<String, String> debeziums = Map.of("connector.class", "io.debezium.connector.postgresql.PostgresConnector");

        assertThat(connector(healthy().config(Map.of("connector.class", ours)))).isEqualTo(Health.DEGRADED);
        assertThat(connector(healthy().config(debeziums).registered(0))).isEqualTo(Health.DEGRADED);
        // An unknown transform may be a router, and a slot without an outbox needs none.
        assertThat(connector(healthy().config(Map.of("connector.class", ours, "transforms", "own"))))
                .isEqualTo(Health.HEALTHY);
        assertThat(connector(healthy().config(debeziums))).isEqualTo(Health.HEALTHY);
    }

    private static Health connector(SampleBuilder slot) {
        return Stage.connector(slot.build(), SlotState.OK).health();
    }

    private static Stream<String> failing(Observation sample) {
        StateFinding finding = new StateDecision(Thresholds.USUAL).of(sample);
        return Stream.of(
                        Stage.database(sample.server()),
                        Stage.slot(finding),
                        Stage.connector(sample, finding.state()),
                        Stage.topics(sample, Optional.empty()))
                .filter(stage -> stage.health() == Health.FAILING)
                .map(Stage::name);
    }
}
