package io.outboxcdc.monitor;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.alert.Causes;
import io.outboxcdc.health.alert.Diagnosis;
import io.outboxcdc.health.alert.MeasurementIndex;
import io.outboxcdc.health.alert.Subject;
import io.outboxcdc.health.metric.KafkaHistory;
import io.outboxcdc.health.metric.Measurements;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.state.SampleBuilder;
import io.outboxcdc.health.verdict.Health;
import io.outboxcdc.health.verdict.Stage;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.binding.Misdirection;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import static io.outboxcdc.health.alert.Diagnosis.Kind.STEP;
import static io.outboxcdc.health.state.SampleBuilder.healthy;
import static org.assertj.core.api.Assertions.assertThat;

/** A wrong address in the monitor's configuration is reported as that, and not as a fault of the pipeline. */
class WrongAddressTest {

    private static final Misdirection KAFKA = new Misdirection(Misdirection.Kind.KAFKA, "it is B", "Check the flag.");
    private static final Misdirection CONNECTOR =
            new Misdirection(Misdirection.Kind.CONNECTOR, "it reads B", "Check the URL.");
    private static final Map<String, String> OF_SLOT = Map.of("database", "shop", "slot", "outbox");
    private static final Map<String, String> OF_CLUSTER = Map.of("cluster", "main");

    @Test
    void aHeartbeatThatOnlyTheMonitorCannotReadIsNotOverdue() {
        assertThat(holdsLater(AlertRule.HEARTBEAT_OLD, healthy().kafkaDown())).isFalse();
        assertThat(holdsLater(AlertRule.KAFKA_UNREADABLE, healthy().kafkaDown()))
                .isTrue();

        SampleBuilder outage = healthy().kafkaDown().offsetUnreadable().standstill(Duration.ofSeconds(90));
        assertThat(holdsLater(AlertRule.HEARTBEAT_OLD, outage)).isTrue();
    }

    @Test
    void aKafkaWithoutTheHeartbeatsOfAHealthyConnectorIsSuspect() {
        assertThat(diagnosis(AlertRule.HEARTBEAT_OLD, OF_SLOT, healthy().kafkaUp(0))
                        .text())
                .contains("--bootstrap-servers");
        for (SampleBuilder late : List.of(
                healthy().heartbeat(SampleBuilder.NOW), healthy().kafkaUp(0).inactive())) {
            assertThat(diagnosis(AlertRule.HEARTBEAT_OLD, OF_SLOT, late).text()).doesNotContain("--bootstrap-servers");
        }
    }

    /** Kafka counts as readable while it serves another pipeline. */
    @Test
    void anAuditWithAnotherKafkaRaisesAnAlert() {
        assertThat(holdsLater(AlertRule.AUDIT_STALLED, healthy())).isFalse();
        assertThat(holdsLater(AlertRule.AUDIT_STALLED, healthy().misdirected(KAFKA)))
                .isTrue();
        assertThat(diagnosis(AlertRule.AUDIT_STALLED, OF_SLOT, healthy().misdirected(KAFKA))
                        .first(STEP))
                .hasValue(KAFKA.fix());
    }

    @Test
    void aPipelineWithAnotherKafkaIsNotHealthy() {
        SampleBuilder wrong = healthy().misdirected(KAFKA);

        assertThat(Stage.topics(wrong.build(), Optional.of(Reading.known(0L))).health())
                .isEqualTo(Health.UNKNOWN);
        assertThat(Causes.of(TestSamples.of(wrong).slots().get(0)).first(STEP)).hasValue(KAFKA.fix());
    }

    @Test
    void theNextStepIsToCheckTheAddress() {
        SampleBuilder otherKafka = healthy().kafkaDown(KAFKA.message()).misdirected(KAFKA);
        SampleBuilder otherDatabase = healthy().slotMissing().misdirected(CONNECTOR);

        assertThat(diagnosis(AlertRule.KAFKA_UNREADABLE, OF_CLUSTER, otherKafka).first(STEP))
                .hasValue(KAFKA.fix());
        assertThat(diagnosis(AlertRule.CONNECT_UNREADABLE, OF_CLUSTER, otherDatabase)
                        .first(STEP))
                .hasValue(CONNECTOR.fix());
        assertThat(diagnosis(
                                AlertRule.SLOT_INACTIVE,
                                OF_SLOT,
                                healthy().inactive().misdirected(CONNECTOR))
                        .first(STEP))
                .hasValue(CONNECTOR.fix());
        assertThat(diagnosis(AlertRule.SLOT_MISSING, OF_SLOT, otherDatabase).text())
                .contains(CONNECTOR.fix())
                .doesNotContain("slot recover");
    }

    @Test
    void anotherKafkaDoesNotExplainAMissingSlot() {
        assertThat(diagnosis(
                                AlertRule.SLOT_MISSING,
                                OF_SLOT,
                                healthy().slotMissing().misdirected(KAFKA))
                        .text())
                .contains("slot recover");
    }

    private static boolean holdsLater(AlertRule rule, SampleBuilder state) {
        HealthSample first = TestSamples.of(state);
        HealthSample later = new HealthSample(
                first.time().plusSeconds(90), Duration.ZERO, first.databases(), first.slots(), first.clusters());
        KafkaHistory history = new KafkaHistory();
        history.take(first);
        history.take(later);
        MeasurementIndex index = new MeasurementIndex(Measurements.of(later, new Measurements.Extras(history)));
        return Subject.of(rule, index).stream().anyMatch(subject -> subject.meets(rule.condition(), index));
    }

    private static Diagnosis diagnosis(AlertRule rule, Map<String, String> labels, SampleBuilder state) {
        HealthSample sample = TestSamples.of(state);
        return new AlertDetails(Set.of(), Duration.ofSeconds(60), Map.of(), Map.of())
                .of(sample, TestSamples.measure(sample), Map.of())
                .of(rule, labels, false);
    }
}
