package io.outboxcdc.health.verdict;

import io.outboxcdc.health.state.Observation;
import io.outboxcdc.health.state.SampleBuilder;
import io.outboxcdc.health.state.StateDecision;
import io.outboxcdc.health.state.StateFinding;
import io.outboxcdc.health.state.Thresholds;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.List;
import java.util.stream.Stream;

import static io.outboxcdc.health.state.SampleBuilder.healthy;
import static org.assertj.core.api.Assertions.assertThat;

/** Whatever Connect reports, a connector that is not healthy has a remedy, and a failing one has an alert too. */
class ConnectorVerdictTest {

    static Stream<Arguments> pairs() {
        return Stream.of("RUNNING", "PAUSED", "STOPPED", "FAILED", "UNASSIGNED", "RESTARTING")
                .flatMap(connector -> Stream.of("", "RUNNING", "PAUSED", "FAILED", "UNASSIGNED", "RESTARTING")
                        .map(task -> Arguments.of(connector, task)));
    }

    @ParameterizedTest
    @MethodSource("pairs")
    void everyFailingConnectorHasAnAlertAndARemedy(String connector, String task) {
        for (SampleBuilder slot : List.of(
                healthy(),
                healthy().unconfirmed(1),
                healthy().released(),
                healthy().inactive())) {
            Observation sample = slot.connector(connector, task).build();
            StateFinding finding = new StateDecision(Thresholds.USUAL).of(sample);
            Health health = Stage.connector(sample, finding.state()).health();

            assertThat(finding.next().isEmpty()).as("%s", finding).isEqualTo(health == Health.HEALTHY);
            if (health == Health.FAILING) {
                assertThat(HealthReportTest.report(sample).alerts())
                        .as("%s", finding)
                        .isNotEmpty();
            }
        }
    }

    /** A recovery uses the slot while it keeps the connector stopped. */
    @Test
    void aStoppedConnectorIsNotResumedWhileAReplayIsPending() {
        Observation sample =
                healthy().connector("STOPPED", "").registered(0).replayPending().build();

        assertThat(new StateDecision(Thresholds.USUAL).of(sample).next())
                .contains("slot recover")
                .doesNotContain("outboxctl resume");
    }

    /** Connect reports this after a config provider has failed during a reload. */
    @Test
    void aTaskThatDeliversWithoutItsConnectorIsDegraded() {
        Observation sample = healthy().connector("UNASSIGNED", "RUNNING").build();

        assertThat(HealthReportTest.report(sample).verdict()).isEqualTo(Health.DEGRADED);
        assertThat(HealthReportTest.report(sample).alerts()).isEmpty();
        assertThat(new StateDecision(Thresholds.USUAL).of(sample).next()).contains("/connectors/outbox/restart");
    }
}
