package io.outboxcdc.health.internal.verdict;

import io.outboxcdc.admin.internal.state.HeldCount;
import io.outboxcdc.admin.internal.state.Reading;
import io.outboxcdc.health.internal.metric.KafkaHistory;
import io.outboxcdc.health.internal.metric.Measurement;
import io.outboxcdc.health.internal.metric.Measurements;
import io.outboxcdc.health.internal.sample.HealthSample;
import io.outboxcdc.health.internal.sample.SlotStatus;
import io.outboxcdc.health.internal.state.Backlog;
import io.outboxcdc.health.internal.state.Observation;
import io.outboxcdc.health.internal.state.SampleBuilder;
import io.outboxcdc.health.internal.state.StateDecision;
import io.outboxcdc.health.internal.state.Thresholds;
import io.outboxcdc.health.internal.state.TimeLag;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;

import static io.outboxcdc.health.internal.state.SampleBuilder.healthy;
import static org.assertj.core.api.Assertions.assertThat;

class HealthReportTest {

    @Test
    void alertConditionsCountAtOnceUnlessDisabled() {
        assertThat(report(healthy()).verdict()).isEqualTo(Health.HEALTHY);
        assertThat(report(healthy().partitionsAhead(0.5)).verdict()).isEqualTo(Health.DEGRADED);
        assertThat(report(healthy().partitionsAhead(0.1)).verdict()).isEqualTo(Health.FAILING);
        assertThat(report(healthy().partitionsAhead(0.5), "OutboxPartitionsShort")
                        .verdict())
                .isEqualTo(Health.HEALTHY);
        assertThat(report(healthy().registered(0).replayPending()).alerts())
                .extracting(AlertCondition::name)
                .containsExactly("OutboxEventsOwed");
    }

    @Test
    void healthThatIsNotEstablishedIsUnknown() {
        assertThat(HealthReport.NONE.verdict()).isEqualTo(Health.UNKNOWN);
        assertThat(report(healthy().connectDown("refused")).verdict()).isEqualTo(Health.UNKNOWN);
        assertThat(report(healthy().noOffset()).verdict()).isEqualTo(Health.UNKNOWN);
    }

    @Test
    void withoutHeartbeatsUnconfirmedWalIsHealthyUnlessEventsWait() {
        Map<String, String> noHeartbeats = Map.of("slot.name", "outbox");
        HealthReport idle = report(
                stalled().config(noHeartbeats).build().with(new TimeLag(0, false), Optional.of(SampleBuilder.NOW)));

        assertThat(idle.verdict()).isEqualTo(Health.HEALTHY);
        assertThat(idle.alerts()).isEmpty();
        assertThat(report(stalled()).verdict()).isEqualTo(Health.FAILING);
        assertThat(report(stalled().config(noHeartbeats).offsetUnreadable()).verdict())
                .isEqualTo(Health.FAILING);
        assertThat(report(stalled().config(noHeartbeats).inactive()).verdict()).isEqualTo(Health.FAILING);
    }

    @Test
    void aFailedTaskShowsItsCode() {
        HealthReport report =
                report(healthy().inactive().connector("RUNNING", "FAILED").taskFailure("OFFSET_GAP: Slot outbox"));

        assertThat(report.verdict()).isEqualTo(Health.FAILING);
        assertThat(report.pipelines().toString()).contains("OFFSET_GAP");
    }

    private static SampleBuilder stalled() {
        return healthy().unconfirmed(20 << 20).standstill(Duration.ofHours(1));
    }

    private static HealthReport report(SampleBuilder builder, String... disabled) {
        return report(builder.build(), disabled);
    }

    static HealthReport report(Observation sample, String... disabled) {
        HealthSample healthSample = new HealthSample(
                sample.now(),
                Duration.ZERO,
                List.of(new HealthSample.DatabaseStatus(
                        "shop",
                        sample.server(),
                        sample.server().value(),
                        OptionalDouble.empty(),
                        List.of("advice"),
                        Map.of())),
                List.of(new SlotStatus(
                        new StateDecision(Thresholds.USUAL).of(sample),
                        sample.now(),
                        sample,
                        SlotStatus.Measures.NONE)),
                List.of());
        List<Measurement> measured = Measurements.of(healthSample, new Measurements.Extras(new KafkaHistory()));
        return HealthReport.of(
                healthSample,
                Map.of(
                        sample.expected().key(),
                        new Backlog(Optional.empty(), Reading.known(0L), Reading.known(HeldCount.NONE))),
                AlertCondition.of(healthSample, measured, Set.of(disabled), (rule, labels) -> true));
    }
}
