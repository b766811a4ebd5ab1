package io.outboxcdc.health.sample;

import io.outboxcdc.health.read.DatabaseTarget;
import io.outboxcdc.health.state.ConnectorView;
import io.outboxcdc.health.state.Observation;
import io.outboxcdc.health.state.SampleBuilder;
import io.outboxcdc.health.state.SlotState;
import io.outboxcdc.health.state.StateFinding;
import io.outboxcdc.health.state.Thresholds;
import io.outboxcdc.pipeline.check.finding.DestructiveStep;
import io.outboxcdc.pipeline.check.finding.Evidence;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

import static io.outboxcdc.health.state.SampleBuilder.NOW;
import static io.outboxcdc.health.state.SampleBuilder.healthy;
import static org.assertj.core.api.Assertions.assertThat;

/** The advice after a series of samples names the true cause, and discards nothing without evidence. */
class AdviceTest {

    private static final long MB = 1 << 20;
    private static final String DROP = "pg_drop_replication_slot";

    private final Evaluator evaluator = new Evaluator(
            List.of(new DatabaseTarget(
                    "shop",
                    "",
                    "",
                    "",
                    List.of(),
                    Optional.empty(),
                    OptionalLong.empty(),
                    Optional.empty(),
                    List.of())),
            Thresholds.USUAL,
            Duration.ofSeconds(5));

    @Test
    void anInactiveSlotIsOfferedADropOnlyWhenAbandonedOrNearALimit() {
        assertThat(ofOtherClient(0, healthy().inactive().unconfirmed(500 * MB)).next())
                .doesNotContain(DROP);
        assertThat(ofOtherClient(600, healthy().inactive().unconfirmed(500 * MB))
                        .next())
                .doesNotContain(DROP);
        assertThat(ofOtherClient(605, healthy().inactive().unconfirmed(500 * MB).slotLimit(800 * MB))
                        .next())
                .contains(DROP);
        assertThat(ofOtherClient(3600, healthy().inactive().unconfirmed(500 * MB))
                        .next())
                .endsWith(DROP + "('outbox');");
    }

    @Test
    void aSlotThatHasConfirmedEverythingIsNotOfferedADropEvenNearALimit() {
        SampleBuilder confirmed = healthy().retained(500 * MB).slotLimit(800 * MB);
        ofOtherClient(0, confirmed);

        assertThat(ofOtherClient(3600, confirmed).next())
                .contains("pg_current_xact_id")
                .doesNotContain(DROP);
        assertThat(ofOtherClient(3605, confirmed.inactive()).next()).doesNotContain(DROP);
    }

    @Test
    void aSlotThatStillAdvancesIsNotAbandoned() {
        ofOtherClient(0, healthy().inactive().unconfirmed(500 * MB));

        assertThat(ofOtherClient(3600, healthy().inactive().wroteMore(9 * MB).unconfirmed(508 * MB))
                        .next())
                .doesNotContain(DROP);
    }

    @Test
    void aRunningStatementIsEndedOnlyNearALimit() {
        SampleBuilder building = healthy().retained(500 * MB).indexBuild(7200);

        assertThat(ofOutbox(0, building).next()).doesNotContain("pg_terminate_backend");
        assertThat(ofOutbox(5, building.slotLimit(800 * MB)).next())
                .contains("pg_terminate_backend(4711)", "backend_xid = '900'");
    }

    @ParameterizedTest
    @CsvSource({"1, falling further behind", "-1, making progress"})
    void aSlowClientIsToldFromOneThatCatchesUp(long backlogChange, String cause) {
        List<StateFinding> findings = new ArrayList<>();
        for (int second = 0; second <= 40; second += 5) {
            long backlog = (500L + backlogChange * second) * MB;
            findings.add(ofOtherClient(
                    second,
                    healthy()
                            .wroteMore(2 * MB * second)
                            .unconfirmed(backlog)
                            .unsent(backlog)
                            .waitEvent("WalSenderMain")));
        }

        assertThat(findings.get(findings.size() - 1).cause()).contains(cause);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, MB, 5 * MB})
    void aTaskThatRanBetweenTwoSamplesIsOnlyStopped(long unconfirmed) {
        ofOutbox(0, stopped().decoded("start", 1));

        SampleBuilder again = stopped()
                .wroteMore(5 * MB)
                .unconfirmed(unconfirmed)
                .offsetAgainstHead(0)
                .decoded("start", 9);

        assertThat(ofOutbox(5, again).state()).isEqualTo(SlotState.INACTIVE);
    }

    @Test
    void anOffsetThatMovedWithoutAReaderIsAhead() {
        ofOutbox(0, stopped().decoded("start", 1));

        SampleBuilder moved = stopped()
                .wroteMore(5 * MB)
                .unconfirmed(5 * MB)
                .offsetAgainstHead(0)
                .decoded("start", 1);

        assertThat(ofOutbox(5, moved).state()).isEqualTo(SlotState.OFFSET_AHEAD);
    }

    @Test
    void anUnassignedTaskIsExplainedByTheRebalanceDelay() {
        for (String task : List.of("UNASSIGNED", "RUNNING")) {
            assertThat(ofOutbox(0, healthy().inactive().connector("UNASSIGNED", task))
                            .next())
                    .contains("scheduled.rebalance.max.delay.ms");
        }
    }

    @Test
    void aPausedConnectorGetsItsCommand() {
        for (SampleBuilder sample : List.of(
                healthy().unconfirmed(1), healthy().released(), healthy().inactive())) {
            assertThat(ofOutbox(0, sample.connector("PAUSED", "PAUSED")).next()).contains("outboxctl resume");
        }
    }

    @Test
    void aCheckpointNamesOnlyRolesThatTheServerHas() {
        DestructiveStep step = new DestructiveStep(Evidence.diskFills());

        assertThat(step.checkpoint(14)).contains("automatic", "superuser").doesNotContain("pg_checkpoint");
        assertThat(step.checkpoint(15)).contains("automatic", "pg_checkpoint");
    }

    private static SampleBuilder stopped() {
        return healthy().inactive().connector("STOPPED", "STOPPED");
    }

    private StateFinding ofOutbox(int second, SampleBuilder builder) {
        Observation sample = builder.build();
        return evaluate(
                second,
                sample,
                new Evaluator.Input(sample.expected(), sample.connector(), sample.connectorFacts(), Optional.empty()));
    }

    private StateFinding ofOtherClient(int second, SampleBuilder builder) {
        return evaluate(
                second,
                builder.build(),
                new Evaluator.Input(
                        ExpectedSlot.discovered("shop", "outbox"),
                        new ConnectorView.NotWatched(),
                        Optional.empty(),
                        Optional.empty()));
    }

    private StateFinding evaluate(int second, Observation sample, Evaluator.Input input) {
        return evaluator
                .evaluate(NOW.plusSeconds(second), "shop", sample.server(), sample.headAfterOffset(), List.of(input))
                .get(0)
                .finding();
    }
}
