package io.outboxcdc.health.verdict;

import io.outboxcdc.health.alert.AlertRule;
import io.outboxcdc.health.metric.KafkaHistory;
import io.outboxcdc.health.metric.Measurement;
import io.outboxcdc.health.metric.Measurements;
import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.Backlog;
import io.outboxcdc.health.state.Observation;
import io.outboxcdc.health.state.SampleBuilder;
import io.outboxcdc.health.state.StateDecision;
import io.outboxcdc.health.state.Thresholds;
import io.outboxcdc.health.state.TimeLag;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.postgres.table.HeldCount;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;

import static io.outboxcdc.health.state.SampleBuilder.healthy;
import static org.assertj.core.api.Assertions.assertThat;

class HealthReportTest {

    private static final Backlog NO_BACKLOG =
            new Backlog(Optional.empty(), Reading.known(0L), Reading.known(HeldCount.NONE), Duration.ZERO);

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

    @ParameterizedTest
    @CsvSource({
        "DISK_FULL_IN_MINUTES, shop, FAILING, FAILING",
        "DISK_FULL_IN_A_DAY, shop, DEGRADED, DEGRADED",
        "ARCHIVER_FAILING, shop, DEGRADED, DEGRADED",
        "COMMITS_DELAYED, shop, FAILING, FAILING",
        "DISK_FULL_IN_MINUTES, stock, FAILING, HEALTHY",
        "UPKEEP_FAILING, shop, DEGRADED, HEALTHY"
    })
    void theDatabaseIsNotHealthyWhileItsServerHasAFault(AlertRule rule, String database, Health effect, Health stage) {
        HealthSample sample = healthSample(healthy().build());
        AlertCondition condition =
                new AlertCondition(rule.alertName(), effect, rule.summary(), Map.of("database", database));

        HealthReport report = HealthReport.of(sample, Map.of("shop/outbox", NO_BACKLOG), List.of(condition));

        assertThat(report.pipelines().values()).singleElement().satisfies(stages -> {
            assertThat(stages.get(0).health()).isEqualTo(stage);
            assertThat(stages.get(0).brief().equals(rule.summary())).isEqualTo(stage != Health.HEALTHY);
        });
    }

    private static SampleBuilder stalled() {
        return healthy().unconfirmed(20 << 20).standstill(Duration.ofHours(1));
    }

    private static HealthReport report(SampleBuilder builder, String... disabled) {
        return report(builder.build(), disabled);
    }

    private static HealthSample healthSample(Observation sample) {
        return new HealthSample(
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
    }

    static HealthReport report(Observation sample, String... disabled) {
        HealthSample healthSample = healthSample(sample);
        List<Measurement> measured = Measurements.of(healthSample, new Measurements.Extras(new KafkaHistory()));
        return HealthReport.of(
                healthSample,
                Map.of(sample.expected().key(), NO_BACKLOG),
                AlertCondition.of(healthSample, measured, Set.of(disabled), (rule, labels) -> true));
    }
}
