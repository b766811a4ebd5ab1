package io.outboxcdc.operations.recovery;

import io.outboxcdc.delivery.checkpoint.Checkpoints;
import io.outboxcdc.delivery.ledger.Finding.Kind;
import io.outboxcdc.delivery.ledger.Tally;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.table.OutboxTables;
import io.outboxcdc.delivery.verify.FindingSink;
import io.outboxcdc.delivery.verify.VerifyOptions;
import io.outboxcdc.delivery.verify.VerifyResult;
import io.outboxcdc.operations.recovery.RecoveryFacts.ConnectorStatus;
import io.outboxcdc.operations.recovery.RecoveryFacts.SlotStatus;
import io.outboxcdc.operations.recovery.selection.RecoveryKafka;
import io.outboxcdc.operations.recovery.selection.Selection;
import io.outboxcdc.operations.recovery.selection.Selection.Compared;
import io.outboxcdc.operations.recovery.selection.Selection.PriorEvidence;
import io.outboxcdc.operations.recovery.selection.SelectionScope;
import io.outboxcdc.operations.slot.LossEstimator;
import io.outboxcdc.operations.slot.SlotContext;
import io.outboxcdc.operations.slot.SlotDatabase;
import io.outboxcdc.operations.slot.SlotPreconditions;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.connect.RunState;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.operation.ProgressLog;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.table.AuditFacts;
import io.outboxcdc.pipeline.postgres.table.AuditReading;
import io.outboxcdc.sql.internal.task.ListPosition;
import io.outboxcdc.sql.internal.task.Receipt;
import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads the facts for a {@link RecoveryPlan} from the database, Connect and Kafka. Changes nothing. */
public final class RecoveryPlanner {
    /**
     * A plan with what it is based on.
     *
     * @param compared the comparison with Kafka, if the plan needed one
     * @param replay the rehearsed replay, which is valid in the planner's database session
     * @param whyNotListed why the rows are reinserted
     */
    public record Planned(
            SlotContext context,
            RecoveryFacts facts,
            RecoveryPlan plan,
            Optional<Compared> compared,
            Optional<SlotReplay> replay,
            Optional<String> whyNotListed) {

        Planned(SlotContext context, RecoveryFacts facts, RecoveryPlan plan) {
            this(context, facts, plan, Optional.empty(), Optional.empty(), Optional.empty());
        }

        /** See {@link Compared#deletedFromList}. */
        public long deletedFromList() {
            return compared.map(Compared::deletedFromList).orElse(0L);
        }

        /** The event topics that were read. */
        public List<String> topics() {
            return compared.map(Compared::topics).orElse(List.of());
        }
    }

    private final Connection connection;
    private final RecoveryTarget target;
    private final RecoveryOptions options;
    private final ProgressLog progress;
    private @Nullable Selection selection;
    private Optional<VerifyResult> undecided = Optional.empty();
    private SlotCoverage coverage = SlotCoverage.UNCHECKED;
    private long plannedBefore;

    public RecoveryPlanner(
            Connection connection, RecoveryTarget target, RecoveryOptions options, ProgressLog progress) {
        this.connection = connection;
        this.target = target;
        this.options = options;
        this.progress = progress;
    }

    Connection connection() {
        return connection;
    }

    ProgressLog progress() {
        return progress;
    }

    public RecoveryTarget target() {
        return target;
    }

    public List<MappedTable> tables() throws SQLException {
        return target.scope().tables().selected(connection);
    }

    /** The usable checkpoints. The comparisons so far have started from the last one. */
    public Checkpoints checkpoints() {
        return selection == null ? Checkpoints.NONE : selection.checkpoints();
    }

    /** The plan's comparison, if it found no loss but absent rows that may be one, and no option decides about them. */
    public Optional<VerifyResult> undecided() {
        return undecided;
    }

    /** Whether the latest plan can tell only after the connector has stopped whether resuming it is enough. */
    public boolean needsStopToDecide() {
        return coverage == SlotCoverage.IN_USE;
    }

    /** Whether the latest plan has found every row in Kafka or in the slot. */
    boolean foundAllRows() {
        return coverage == SlotCoverage.COMPLETE;
    }

    /** The first transaction that the latest plan may not have seen. */
    long plannedBefore() {
        return plannedBefore;
    }

    /** {@code stoppedByRecovery} says whether a stopped connector is the work of an unattended recovery. */
    public Planned plan(boolean stoppedByRecovery) throws SQLException, InterruptedException {
        try (ProgressLog.Reminder _ = progress.remind()) {
            return plan(stoppedByRecovery, Optional.empty());
        }
    }

    /** Updates a confirmed plan once the connector has stopped, because it may have delivered more until then. */
    Planned replan(Planned confirmed) throws SQLException, InterruptedException {
        return plan(true, Optional.of(confirmed));
    }

    /**
     * Compares the outbox with Kafka after a recovery. If it saves work, this skips the rows whose events the plan or the audit
     * has found.
     */
    public VerifyResult verify(FindingSink findings) throws SQLException, InterruptedException {
        try (ProgressLog.Reminder _ = progress.remind()) {
            return verify(findings, selection().savesWork());
        }
    }

    private VerifyResult verify(FindingSink findings, boolean onlyRest) throws SQLException, InterruptedException {
        // With --since, the plan has not compared the earlier rows.
        return onlyRest && !options.full() && options.since().isEmpty()
                ? selection().verifyAffected(target.scope(), findings)
                : selection().verify(target.scope(), findings);
    }

    private Selection selection() throws SQLException, InterruptedException {
        if (selection == null) {
            VerifyOptions scope = target.scope();
            SlotDatabase database = target.database(connection);
            long oldestOpen = database.read(Optional.empty()).server().oldestOpen();
            OffsetHistory history = OffsetHistory.read(target);

            selection = new Selection(
                    SelectionScope.of(connection, target.slot(), scope.tables(), options.since(), oldestOpen),
                    new RecoveryKafka(scope.client(), scope.topics(), progress),
                    new PriorEvidence(
                            options.trustsPast(),
                            database.unfinishedList(),
                            ListPosition.of(history.offset()),
                            history.rewind()));
        }
        return selection;
    }

    private Planned plan(boolean stoppedByRecovery, Optional<Planned> confirmed)
            throws SQLException, InterruptedException {
        boolean mustReplay = confirmed.isPresent();
        plannedBefore = Sql.number(connection, "SELECT pg_snapshot_xmax(pg_current_snapshot())");
        coverage = SlotCoverage.UNCHECKED;
        SlotConnector connector = target.connector();
        ReportedState status = connector.status();
        ConnectorFacts reader = connector.read();
        SlotContext found = target.database(connection).read(Optional.of(reader));
        ConnectorStatus state = stoppedByRecovery && reader.reported().connector() == RunState.STOPPED
                ? ConnectorStatus.INTERRUPTED
                : ConnectorStatus.of(status);
        RecoveryFacts facts = RecoveryFacts.of(
                target.scope().tables().pipeline(),
                found,
                state,
                status.isHalted() ? Optional.empty() : status.failure());
        List<String> blockers = new ArrayList<>(SlotPreconditions.beforeRecovery(target.slot(), found));
        RecoveryPlan.Action action = RecoveryPlan.of(facts, options).action();
        boolean mayHideLoss = blockers.isEmpty() && !action.replays() && !options.unattended();
        if (mustReplay
                || (mayHideLoss && (auditFoundLoss() || (action == RecoveryPlan.Action.NONE && kafkaLacksEvents())))) {
            facts = facts.withReplayPending();
        }
        if (blockers.isEmpty() && isUndecodable(found, facts)) {
            facts = facts.withSlot(SlotStatus.UNDECODABLE);
        }
        if (blockers.isEmpty()
                && !options.unattended()
                && RecoveryPlan.of(facts, options).onlyResumes()) {
            blockers.addAll(publicationBlockers(action));
            // The rows of an unfinished list are in neither Kafka nor the slot.
            if (blockers.isEmpty()
                    && target.database(connection).unfinishedList().isEmpty()) {
                coverage = new ReplayPlanner(connection, target, options, selection(), progress).coverage(found, facts);
                facts = coverage == SlotCoverage.INCOMPLETE ? facts.withReplayPending() : facts;
            }
        }
        RecoveryPlan plan = RecoveryPlan.of(facts, options).withRisks(blockers, List.of());
        if (!mustReplay && plan.action().replays() && plan.blockers().isEmpty()) {
            plan = plan.withRisks(new RecoveryPreflight(connection, target, found).problems(options), List.of());
        }
        if (!plan.action().replays() || !plan.blockers().isEmpty()) {
            return new Planned(found, facts, plan);
        }
        return planReplay(found, mustReplay ? facts : facts.withFormerDelivery(formerDelivery(found)), confirmed);
    }

    private Optional<String> formerDelivery(SlotContext found) throws InterruptedException {
        Optional<Receipt> receipt =
                found.server().registration().flatMap(each -> each.row().receipt());
        return receipt.isPresent() ? FormerDelivery.of(receipt.get(), target) : Optional.empty();
    }

    /** Whether the server fails to decode the slot. The test occupies the slot, so it is skipped while a task may be starting. */
    private boolean isUndecodable(SlotContext found, RecoveryFacts facts) throws SQLException {
        return facts.isSlotFree()
                && RecoveryPlan.of(facts, options).blockers().isEmpty()
                && RecoveryRisks.unavailableStandbys(connection, target.slot()).isEmpty()
                && new LossEstimator(connection, target.address(), target.slot()).isUndecodable(found);
    }

    private List<String> publicationBlockers(RecoveryPlan.Action action) throws SQLException {
        return new RecoveryRisks(connection, target.scope().tables().pipeline())
                .blockers(target.slot(), tables(), action != RecoveryPlan.Action.RECREATE);
    }

    private Planned planReplay(SlotContext found, RecoveryFacts facts, Optional<Planned> confirmed)
            throws SQLException, InterruptedException {
        OutboxTables tables = target.scope().tables();
        RecoveryRisks risks = new RecoveryRisks(connection, tables.pipeline());
        List<String> blockers =
                publicationBlockers(RecoveryPlan.of(facts, options).action());
        RecoveryPlan plan = RecoveryPlan.of(facts, options)
                .withRisks(blockers, risks.possibleLosses(target.slot(), tables.selected(connection), false));
        if (!(options.unattended() ? plan.refusals() : plan.blockers()).isEmpty()) {
            return new Planned(found, facts, plan);
        }
        return new ReplayPlanner(connection, target, options, selection(), progress)
                .plan(found, facts, plan, confirmed);
    }

    /**
     * Whether the audit has found missing events, or unverified ones that the operator wants replayed. A shard ignores the missing
     * ones, because the audit does not record which shard lost them, and its own comparison tells.
     */
    private boolean auditFoundLoss() throws SQLException {
        AuditFacts audit = audit();
        boolean replaysRemoved = options.removed().equals(Optional.of(RecoveryOptions.Removed.REPLAY));
        return (!Shard.of(target.slot()).isPartial() && audit.missing().count() > 0)
                || (replaysRemoved && audit.unverified().count() > 0);
    }

    public AuditFacts audit() throws SQLException {
        return AuditReading.read(connection, target.scope().tables().routed(connection), target.slot());
    }

    private boolean kafkaLacksEvents() throws SQLException, InterruptedException {
        // The task may still be publishing the list of an interrupted command.
        new ResumedTask(this).awaitList();
        VerifyResult result = verify((finding, id, place) -> {}, true);
        Tally tally = result.tally();
        if (tally.count(Kind.LOST) == 0 && tally.count(Kind.ON_THE_WAY) > result.held()) {
            throw new OperationException("Cannot tell yet whether "
                    + Words.count(tally.count(Kind.ON_THE_WAY), "event is", "events are") + " pending or lost: slot "
                    + target.slot() + " has not confirmed all rows. Retry with a longer --wait. Nothing was changed.");
        }
        if (tally.count(Kind.LOST) > 0) {
            return true;
        }
        boolean doubtful = tally.count(Kind.NOT_RETAINED) > 0;
        boolean asks = doubtful
                && options.removed().isEmpty()
                && !new ReplayPlanner(connection, target, options, selection(), progress)
                        .provesDelivery(tally.count(Kind.NOT_RETAINED));
        undecided = asks ? Optional.of(result) : Optional.empty();
        coverage = asks ? SlotCoverage.UNCHECKED : SlotCoverage.COMPLETE;
        return doubtful && options.removed().equals(Optional.of(RecoveryOptions.Removed.REPLAY));
    }
}
