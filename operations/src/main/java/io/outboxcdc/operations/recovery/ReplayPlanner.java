package io.outboxcdc.operations.recovery;

import io.outboxcdc.delivery.verify.CannotVerifyException;
import io.outboxcdc.operations.recovery.RecoveryPlanner.Planned;
import io.outboxcdc.operations.recovery.listing.ListSupport;
import io.outboxcdc.operations.recovery.selection.AbsencePolicy;
import io.outboxcdc.operations.recovery.selection.MissingEvents;
import io.outboxcdc.operations.recovery.selection.Selection;
import io.outboxcdc.operations.recovery.selection.Selection.Compared;
import io.outboxcdc.operations.recovery.selection.Selection.PassedEvidence;
import io.outboxcdc.operations.recovery.selection.SkipReason;
import io.outboxcdc.operations.slot.SlotContext;
import io.outboxcdc.pipeline.connect.offset.RecoveryProgress;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.kafka.KafkaClients;
import io.outboxcdc.pipeline.operation.ProgressLog;
import io.outboxcdc.router.internal.connector.acks.KafkaLogs;
import io.outboxcdc.router.internal.connector.continuity.KafkaEvidence;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.Receipt;
import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.utils.Utils;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Finds the events that a recovery replays, and chooses between listing and reinserting their rows. Changes nothing. */
record ReplayPlanner(
        Connection connection,
        RecoveryTarget target,
        RecoveryOptions options,
        Selection selection,
        ProgressLog progress) {

    /** With a {@code confirmed} plan, it reads only the records that arrived since, unless Kafka has lost earlier ones. */
    Planned plan(SlotContext found, RecoveryFacts facts, RecoveryPlan plan, Optional<Planned> confirmed)
            throws SQLException, InterruptedException {
        Optional<Compared> earlier = confirmed.flatMap(Planned::compared);
        Optional<Planned> valid = earlier.isPresent() && earlier.get().readNewRecords() ? confirmed : Optional.empty();
        boolean intact = kafkaKeepsAcknowledged();
        Compared compared = valid.isPresent()
                ? earlier.orElseThrow()
                : selection.compare(intact ? passed(facts) : Optional.empty());
        MissingEvents missing = compared.missingEvents(absencePolicy(found, facts, intact));
        SlotReplay replay = new SlotReplay(missing.scope(), Optional.of(missing), options.maxWritePause());

        Optional<String> obstacle = confirmed.flatMap(Planned::whyNotListed);
        if (obstacle.isEmpty()) {
            obstacle = listObstacle(facts, plan);
        }
        Optional<Rehearsal> rehearsal = Optional.empty();
        if (valid.isPresent() && valid.get().whyNotListed().equals(obstacle)) {
            rehearsal = valid.get().plan().rehearsal();
        } else if (obstacle.isEmpty()) {
            SlotListing.Trial trial = new SlotListing(missing, progress).rehearse();
            obstacle = trial.obstacle();
            rehearsal = obstacle.isEmpty() ? Optional.of(trial.rehearsal()) : Optional.empty();
        }
        Rehearsal result =
                rehearsal.isPresent() ? rehearsal.get() : replay.rehearse(plan.action() == RecoveryPlan.Action.REPLAY);
        return new Planned(
                found, facts, plan.withRehearsal(result), Optional.of(compared), Optional.of(replay), obstacle);
    }

    /** Compares the outbox with Kafka and the slot, before a connector is resumed. */
    SlotCoverage coverage(SlotContext found, RecoveryFacts facts) throws SQLException, InterruptedException {
        boolean intact = kafkaKeepsAcknowledged();
        MissingEvents missing = selection
                .compare(intact ? passed(facts) : Optional.empty())
                .missingEvents(absencePolicy(found, facts, intact));
        if (new SlotListing(missing, progress).rehearse().rehearsal().events() == 0) {
            return SlotCoverage.COMPLETE;
        }
        return facts.isSlotFree()
                ? SlotCoverage.read(
                        missing, target.address(), found.publication().orElseThrow())
                : SlotCoverage.IN_USE;
    }

    /** Whether the offset proves that the connector delivered all {@code absent} rows, whose records Kafka has removed. */
    boolean provesDelivery(long absent) throws SQLException, InterruptedException {
        Optional<PassedEvidence> passed = options.trustsPast()
                ? OffsetHistory.read(target).passed(target.scope().tables().pipeline())
                : Optional.empty();
        if (passed.isEmpty() || !kafkaKeepsAcknowledged()) {
            return false;
        }
        MissingEvents missing = selection.compare(passed).missingEvents(AbsencePolicy.of(AbsencePolicy.Mode.MANUAL));
        Rehearsal rehearsal = new SlotListing(missing, progress).rehearse().rehearsal();
        return rehearsal.removed().uncertain() == 0
                && rehearsal.account().skipped().getOrDefault(SkipReason.PASSED, 0L) == absent;
    }

    private Optional<String> listObstacle(RecoveryFacts facts, RecoveryPlan plan) throws SQLException {
        boolean offsetInList = target.connector()
                .listPosition()
                .filter(position -> !position.isFinished())
                .isPresent();
        if (offsetInList
                && facts.failure()
                        .filter(failure -> failure.has(TaskCode.LIST_UNREADABLE))
                        .isPresent()) {
            return Optional.of("the task could not read the previous list");
        }
        if (plan.action() != RecoveryPlan.Action.RECREATE) {
            // The slot of an interrupted listing can be replaced if the outbox has all that it holds.
            boolean interrupted = offsetInList
                    || target.database(connection)
                            .unfinishedList()
                            .filter(list -> !list.passed())
                            .isPresent();
            if (!interrupted || !plan.losses().isEmpty()) {
                return Optional.of("the slot is kept");
            }
        }
        return new ListSupport(connection, target.scope().tables()).obstacle();
    }

    /** Kafka can lose records while no task runs to notice it. Such a loss would look like an expiry. */
    private boolean kafkaKeepsAcknowledged() throws SQLException {
        Map<String, Object> offset = target.connector().offset();
        Optional<Receipt> receipt = target.database(connection).registry().read().stream()
                .flatMap(registration -> registration.row().receipt().stream())
                .findFirst();
        Map<String, Object> client = new HashMap<>(Utils.propsToMap(
                KafkaClients.withTimeout(KafkaClients.settings(target.scope().client()), KafkaClients.TIMEOUT)));
        try (Admin admin = Admin.create(client)) {
            return KafkaEvidence.keepsAcknowledged(new KafkaLogs(admin, client), receipt, offset);
        } catch (KafkaException e) {
            throw new CannotVerifyException(KafkaClients.failure(target.scope().client(), e), e);
        }
    }

    private Optional<PassedEvidence> passed(RecoveryFacts facts) throws SQLException {
        return options.trustsPast() && !facts.contradictsOffset()
                ? OffsetHistory.read(target).passed(target.scope().tables().pipeline())
                : Optional.empty();
    }

    private AbsencePolicy absencePolicy(SlotContext found, RecoveryFacts facts, boolean intact) throws SQLException {
        if (options.removed().equals(Optional.of(RecoveryOptions.Removed.REPLAY))) {
            return AbsencePolicy.of(AbsencePolicy.Mode.REPLAY_REMOVED);
        }
        // On a quiet database, our task's offset has no processed change, but still has a time of the server.
        Optional<Instant> offsetTime = found.connector()
                .flatMap(ConnectorFacts::knownOffset)
                .filter(offset -> offset.committed().isPresent()
                        && RecoveryProgress.of(offset).isEmpty())
                .filter(offset ->
                        offset.processed().isPresent() || offset.timeline().isPresent())
                .flatMap(ConnectorOffset::time);
        // Later events overtake held ones, so while some are held, a delivered event proves nothing about earlier ones.
        boolean contiguous = intact
                && StoredHoldSteps.areAllReleased(connection, target)
                && facts.deliveryWasContiguous(
                        target.connector().stopsAtGaps(),
                        target.database(connection).mayHavePassedGap());
        return new AbsencePolicy(skipMode(), offsetTime, contiguous);
    }

    private AbsencePolicy.Mode skipMode() {
        if (options.unattended()) {
            return AbsencePolicy.Mode.UNATTENDED;
        }
        return options.removed().isPresent() ? AbsencePolicy.Mode.SKIP_UNCERTAIN : AbsencePolicy.Mode.MANUAL;
    }
}
