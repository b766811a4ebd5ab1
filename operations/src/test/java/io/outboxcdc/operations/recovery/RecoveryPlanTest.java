package io.outboxcdc.operations.recovery;

import io.outboxcdc.operations.recovery.RecoveryFacts.ConnectorStatus;
import io.outboxcdc.operations.recovery.RecoveryFacts.OffsetStatus;
import io.outboxcdc.operations.recovery.RecoveryFacts.SlotStatus;
import io.outboxcdc.operations.recovery.RecoveryPlan.Action;
import io.outboxcdc.operations.recovery.selection.OlderRows;
import io.outboxcdc.operations.recovery.selection.Selected.Account;
import io.outboxcdc.operations.recovery.selection.Selected.RemovedCounts;
import io.outboxcdc.operations.replay.InsertOrder;
import io.outboxcdc.operations.slot.SlotContext;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.connect.RunState;
import io.outboxcdc.pipeline.connect.TaskFailure;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import io.outboxcdc.pipeline.postgres.slot.SlotRegistration;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.OffsetKey;
import io.outboxcdc.sql.internal.task.SlotRow;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import static org.assertj.core.api.Assertions.assertThat;

class RecoveryPlanTest {
    private static final Duration PAUSE = Duration.ofSeconds(10);
    private static final RecoveryFacts LOST =
            facts(SlotStatus.GONE, OffsetStatus.GAP, ConnectorStatus.FAILED, false, Optional.empty());

    @ParameterizedTest
    @CsvSource(textBlock = """
            # slot,      offset,        connector,   pending, action, by hand, unattended
            ACTIVE,      COVERED,       RUNNING,     false, NONE,     true,  true
            ACTIVE,      COVERED,       RUNNING,     true,  REPLAY,   true,  true
            ACTIVE,      OTHER_HISTORY, RUNNING,     false, REPLAY,   true,  true
            IDLE,        COVERED,       RUNNING,     false, RESTART,  true,  false
            IDLE,        COVERED,       FAILED,      false, RESTART,  true,  false
            IDLE,        COVERED,       STOPPED,     false, RESUME,   true,  false
            IDLE,        COVERED,       INTERRUPTED, false, RESUME,   true,  true
            IDLE,        COVERED,       FAILED,      true,  REPLAY,   true,  true
            IDLE,        GAP,           FAILED,      false, REPLAY,   true,  true
            IDLE,        GAP,           INTERRUPTED, true,  REPLAY,   true,  true
            IDLE,        OTHER_HISTORY, FAILED,      false, REPLAY,   true,  true
            IDLE,        OTHER_SYSTEM,  FAILED,      false, REPLAY,   true,  false
            GONE,        GAP,           FAILED,      false, RECREATE, true,  true
            GONE,        GAP,           STOPPED,     true,  RECREATE, true,  false
            GONE,        GAP,           RUNNING,     false, RECREATE, true,  false
            GONE,        OTHER_HISTORY, FAILED,      false, RECREATE, true,  true
            GONE,        OTHER_HISTORY, RUNNING,     false, RECREATE, false, false
            GONE,        OTHER_SYSTEM,  RUNNING,     false, RECREATE, false, false
            GONE,        GAP,           UNASSIGNED,  true,  RECREATE, false, false
            ACTIVE,      COVERED,       UNASSIGNED,  false, RESUME,   false, false
            UNDECODABLE, COVERED,       FAILED,      true,  RECREATE, false, false
            """)
    void theFactsDecideTheActionAndWhoMayTakeIt(
            SlotStatus slot,
            OffsetStatus offset,
            ConnectorStatus connector,
            boolean pending,
            Action action,
            boolean byHand,
            boolean unattended) {
        RecoveryFacts facts = facts(slot, offset, connector, pending, Optional.empty());

        assertThat(RecoveryPlan.of(facts, options(false, false)).action()).isEqualTo(action);
        assertThat(RecoveryPlan.of(facts, options(false, false)).refusals().isEmpty())
                .isEqualTo(byHand);
        assertThat(RecoveryPlan.of(facts, options(false, true)).refusals().isEmpty())
                .isEqualTo(unattended);
    }

    /** A gap without a reason is how 0.11.0 also reports a loss in Kafka. */
    @ParameterizedTest
    @CsvSource({
        "OFFSET_GAP, '', true",
        "OFFSET_GAP, [reason=KAFKA_LOST], true",
        "OFFSET_GAP, [reason=SLOT_MISMATCH], false",
        "SLOT_LOST, '', false"
    })
    void theOffsetProvesNoDeliveryUnlessTheFailureRulesOutALossInKafka(
            String code, String token, boolean contradicted) {
        for (String wording :
                List.of("Failed.", "See docs/how-to/recover-and-fail-over.md#recover-from-kafka-data-loss.")) {
            RecoveryFacts facts = facts(
                    SlotStatus.IDLE,
                    OffsetStatus.GAP,
                    ConnectorStatus.FAILED,
                    false,
                    coded(code + ": " + wording + "\n" + token));

            assertThat(facts.contradictsOffset()).as(wording).isEqualTo(contradicted);
        }
    }

    private static Optional<TaskFailure> coded(String message) {
        return TaskFailure.of("org.apache.kafka.connect.errors.ConnectException: " + message);
    }

    @Test
    void onlyAnOperatorMayCreateASlotWhoseNameTheTaskRefused() {
        Optional<TaskFailure> failure =
                TaskFailure.of("org.apache.kafka.common.config.ConfigException: There is no outbx.");
        RecoveryFacts facts = facts(SlotStatus.GONE, OffsetStatus.GAP, ConnectorStatus.FAILED, false, failure);

        assertThat(RecoveryPlan.of(facts, options(false, true)).refusals())
                .singleElement()
                .asString()
                .contains("wrong slot", "outbx");
        assertThat(RecoveryPlan.of(facts, options(false, false)).refusals()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"false, , 0", "true, , 1", "true, REPLAY, 1"})
    void onlyAnOperatorRecoversASlotThatWasDeliveredElsewhere(
            boolean unattended, RecoveryOptions.@Nullable Removed choice, int refusals) {
        RecoveryOptions options =
                new RecoveryOptions(Optional.empty(), false, Optional.ofNullable(choice), PAUSE, unattended, false);

        assertThat(RecoveryPlan.of(LOST.withFormerDelivery(Optional.of("production")), options)
                        .refusals())
                .hasSize(refusals)
                .allMatch(refusal -> refusal.contains("production"));
    }

    /** The slot was registered at 100, and the WAL of server 7 ends at 900. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            # slot, offset, its server, task failure, result
            200, 200, 7, '',                       COVERED
            200, 300,  , '',                       COVERED
            100,    ,  , '',                       COVERED
            200,    ,  , '',                       GAP
            301, 300, 7, '',                       GAP
            200, 300, 7, OFFSET_GAP,               GAP
            200, 300, 7, SLOT_MISSING,             GAP
            200, 901, 7, '',                       OTHER_HISTORY
            200, 300, 7, OFFSET_OF_ANOTHER_SERVER, OTHER_HISTORY
            200, 300, 8, '',                       OTHER_SYSTEM
            """)
    void theOffsetIsComparedWithTheSlotAndTheServer(
            long confirmed, @Nullable Long offset, @Nullable String system, String failure, OffsetStatus expected) {

        Optional<Lsn> stored = Optional.ofNullable(offset).map(Lsn::new);
        SlotContext found = new SlotContext(
                new SlotContext.Server(
                        "7",
                        "shop",
                        false,
                        new Lsn(900),
                        1,
                        true,
                        List.of(),
                        Optional.of(new SlotRegistration(
                                new SlotRow("outbox", 100, Instant.EPOCH, false, 0, false, false, Optional.empty()),
                                false))),
                Optional.of(new ReplicationSlot(
                        "pgoutput",
                        "shop",
                        Optional.empty(),
                        "",
                        false,
                        false,
                        false,
                        Optional.empty(),
                        Optional.of(new Lsn(confirmed)))),
                Optional.of(new ConnectorFacts(
                        "outbox",
                        "",
                        new ReportedState(
                                "outbox",
                                RunState.RUNNING,
                                "",
                                List.of(new ReportedState.Task(0, RunState.RUNNING, "", "", Optional.empty()))),
                        Map.of("slot.name", "outbox"),
                        Reading.known(stored.map(each -> new ConnectorOffset(Map.of(
                                "lsn_commit",
                                stored.orElseThrow().position(),
                                "lsn_proc",
                                stored.orElseThrow().position(),
                                "lsn",
                                stored.orElseThrow().position(),
                                OffsetKey.SYSTEM_ID.key,
                                system == null ? "" : system)))))));

        assertThat(RecoveryFacts.of(
                                Pipeline.of(Map.of()),
                                found,
                                ConnectorStatus.FAILED,
                                failure.isEmpty() ? Optional.empty() : coded(failure + ": Failed."))
                        .offset())
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"false, false, 1", "true, false, 0", "false, true, 1", "true, true, 1"})
    void onlyAnOperatorCanAcceptALossAndABlockerCannotBeAccepted(boolean acceptLoss, boolean unattended, int refusals) {
        RecoveryPlan plan = RecoveryPlan.of(LOST, options(acceptLoss, unattended));

        assertThat(plan.withRisks(List.of(), List.of("loss")).refusals()).hasSize(refusals);
        assertThat(plan.withRisks(List.of("blocker"), List.of()).refusals()).containsExactly("blocker");
    }

    @ParameterizedTest
    @CsvSource({"0, , 0", "1, , 1", "1, SKIP, 0", "1, REPLAY, 0"})
    void recordsThatKafkaMayHaveRemovedNeedTheirOwnConsent(
            long uncertain, RecoveryOptions.@Nullable Removed choice, int refusals) {
        RecoveryOptions options =
                new RecoveryOptions(Optional.empty(), true, Optional.ofNullable(choice), PAUSE, false, false);
        Rehearsal rehearsal = new Rehearsal(
                10,
                0,
                List.of(),
                new RemovedCounts(100, uncertain),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Account.empty());

        assertThat(RecoveryPlan.of(LOST, options).withRehearsal(rehearsal).refusals())
                .hasSize(refusals);
    }

    @ParameterizedTest
    @CsvSource({"false, 1", "true, 0"})
    void anUnattendedRecoveryNeedsAProvenOrder(boolean writersLock, int refusals) {
        RecoveryPlan plan = RecoveryPlan.of(LOST, options(false, true))
                .withRehearsal(new Rehearsal(
                        2,
                        0,
                        List.of(new InsertOrder("outbox", InsertOrder.Basis.CLOCK, "created_at", writersLock)),
                        RemovedCounts.NONE,
                        List.of(),
                        Optional.empty(),
                        Optional.empty(),
                        Account.empty()));

        assertThat(plan.refusals()).hasSize(refusals).allMatch(refusal -> refusal.contains("RECOVERY_ORDER"));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # duplicates, older rows, unattended, removed records, refusals
            0,   false, true,        , 0
            200, false, true,        , 1
            0,   true,  true,        , 1
            200, true,  true,  REPLAY, 0
            200, true,  false,       , 0
            """)
    void onlyAnOperatorRepublishesHistory(
            long duplicates,
            boolean older,
            boolean unattended,
            RecoveryOptions.@Nullable Removed choice,
            int refusals) {
        RecoveryPlan plan = RecoveryPlan.of(
                        LOST,
                        new RecoveryOptions(
                                Optional.empty(), false, Optional.ofNullable(choice), PAUSE, unattended, false))
                .withRehearsal(new Rehearsal(
                        202,
                        duplicates,
                        List.of(),
                        RemovedCounts.NONE,
                        List.of(),
                        older ? Optional.of(new OlderRows(1, Instant.EPOCH)) : Optional.empty(),
                        Optional.empty(),
                        Account.empty()));

        assertThat(plan.refusals()).hasSize(refusals);
        assertThat(plan.refusalsOnceStarted()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "GAP, true, false, true",
        "OTHER_HISTORY, true, false, true",
        "GAP, false, false, false",
        "GAP, true, true, false",
        "COVERED, true, false, false",
        "OTHER_SYSTEM, true, false, false"
    })
    void removedRecordsCountAsDeliveredOnlyIfNoGapCanHaveBeenPassed(
            OffsetStatus offset, boolean taskStopsAtGaps, boolean mayHavePassedGap, boolean contiguous) {
        RecoveryFacts facts = facts(SlotStatus.GONE, offset, ConnectorStatus.FAILED, true, Optional.empty());

        assertThat(facts.deliveryWasContiguous(taskStopsAtGaps, mayHavePassedGap))
                .isEqualTo(contiguous);
    }

    private static RecoveryOptions options(boolean acceptLoss, boolean unattended) {
        return new RecoveryOptions(Optional.empty(), acceptLoss, Optional.empty(), PAUSE, unattended, false);
    }

    private static RecoveryFacts facts(
            SlotStatus slot,
            OffsetStatus offset,
            ConnectorStatus connector,
            boolean pending,
            Optional<TaskFailure> failure) {
        return new RecoveryFacts(slot, offset, connector, pending, false, failure, Optional.empty());
    }
}
