package io.outboxcdc.health.verdict;

import io.outboxcdc.pipeline.check.finding.CommandHints;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.postgres.table.AuditFacts;
import io.outboxcdc.pipeline.postgres.table.AuditFacts.Events;
import io.outboxcdc.pipeline.postgres.table.AuditFacts.Progress;
import io.outboxcdc.pipeline.postgres.table.AuditFacts.Unverified;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import static org.assertj.core.api.Assertions.assertThat;

class AuditStageTest {

    private static final ExpectedSlot SLOT = new ExpectedSlot(
            "shop",
            "billing_outbox",
            "outbox",
            "billing.outbox",
            Optional.of(new ExpectedSlot.ConnectorRef("main", "billing events")),
            false,
            Optional.empty(),
            Set.of());

    @ParameterizedTest
    @CsvSource({
        "20, 5, false, '', HEALTHY",
        "20, 5, false, waiting for slot outbox, HEALTHY",
        "900, 5, false, waiting for slot outbox, NOT_MONITORED",
        "20, 5, false, cannot read Kafka, NOT_MONITORED",
        "20, 5, true, '', NOT_MONITORED",
        "20, 0, false, '', NOT_MONITORED"
    })
    void onlyRecentProofIsHealthy(double age, long verified, boolean doubtful, String obstacle, Health health) {
        Progress progress = new Progress(Instant.EPOCH, age, verified, 0, 0, "", doubtful);

        assertThat(AuditStage.of(
                                new AuditFacts(
                                        Optional.of(progress), obstacle, Events.NONE, Events.NONE, Unverified.NONE),
                                SLOT)
                        .health())
                .isEqualTo(health);
    }

    @ParameterizedTest
    @CsvSource({"900, 5, catching up", "20, 0, no committed event"})
    void aStageThatIsNotMonitoredSaysWhyEvenWithoutAnObstacle(double age, long verified, String reason) {
        Progress progress = new Progress(Instant.EPOCH, age, verified, 0, 0, "", false);

        Stage stage = AuditStage.of(
                new AuditFacts(Optional.of(progress), "", Events.NONE, Events.NONE, Unverified.NONE), SLOT);

        assertThat(stage.health()).isEqualTo(Health.NOT_MONITORED);
        assertThat(stage.detail()).contains(reason);
    }

    @Test
    void aLossOutlastsTheAuditAndNamesItsOwnPipeline() {
        Events missing = new Events(7, List.of("a\u001b[2J", "b"));

        Stage stage =
                AuditStage.of(new AuditFacts(Optional.empty(), "stopped", missing, Events.NONE, Unverified.NONE), SLOT);

        assertThat(stage.health()).isEqualTo(Health.FAILING);
        assertThat(CommandHints.of(SLOT).complete(stage.detail()))
                .contains(
                        "a?[2J, b",
                        "slot recover --connector 'billing events' to",
                        "audit accept --missing --connector 'billing events'.");
    }

    @ParameterizedTest
    @CsvSource({
        "20, cannot read Kafka, false",
        "900, cannot read Kafka, true",
        "9000, waiting for an open write transaction, false",
        "90000, waiting for slot outbox, true"
    })
    void aFailureStallsTheAuditSoonerThanAWait(double age, String obstacle, boolean stalled) {
        Progress progress = new Progress(Instant.EPOCH, age, 1, 0, 0, "", false);

        assertThat(new AuditFacts(Optional.of(progress), obstacle, Events.NONE, Events.NONE, Unverified.NONE)
                        .isStalled())
                .isEqualTo(stalled);
        assertThat(AuditFacts.notAudited(obstacle).isStalled()).isFalse();
    }
}
