package io.outboxcdc.operations.recovery;

import io.outboxcdc.operations.recovery.RecoveryFacts.ConnectorStatus;
import io.outboxcdc.operations.replay.WalEstimate;
import io.outboxcdc.operations.slot.RecoverySession;
import io.outboxcdc.operations.slot.SlotContext;
import io.outboxcdc.operations.slot.SlotDatabase;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.operation.ProgressLog;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import io.outboxcdc.sql.internal.Backoff;
import io.outboxcdc.sql.internal.task.ListPosition;
import io.outboxcdc.sql.internal.task.Lsn;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Checks one connector, and recovers its slot if that loses and duplicates nothing. Each check reconnects, so it follows a failover. Not thread-safe. */
public final class SlotWatcher {
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(30);

    /** The timeout for the statements that scan the outbox. */
    private static final Duration PLAN_TIMEOUT = Duration.ofMinutes(15);

    private static final Duration MAX_BACKOFF = Duration.ofMinutes(5);

    public enum State {
        STREAMING,
        WAITING,
        RECOVERING,
        RECOVERED,
        /** A recovery could not deliver all rows that it had listed. */
        INCOMPLETE,
        RETRYING
    }

    /** {@code needsOperator} is why a recovery of the intact slot could not be unattended. The message says so too. */
    public record Update(State state, String message, Optional<String> needsOperator) {
        Update(State state, String message) {
            this(state, message, Optional.empty());
        }
    }

    /** The facts that are cheap to read. A plan reads all topics, so it is repeated with a backoff while these stay the same. */
    private record Symptoms(ConnectorStatus connector, boolean usable, boolean active, boolean replayPending) {}

    private final RecoveryOptions options;
    private final ProgressLog progress;
    private final Consumer<Update> listener;
    private Optional<Symptoms> planned = Optional.empty();
    private final ServiceReadiness readiness;
    private final Backoff backoff;
    private int attempts;
    private long nextPlan;

    /** The server on which this process stopped the connector. A failover can lose the audit log's record of that. */
    private Optional<String> stoppedOn = Optional.empty();

    private Optional<ReinsertionAttempt> reinsertion = Optional.empty();

    /** The events of a recovery that is reported once its list is published. */
    private Optional<Long> listed = Optional.empty();

    /** The list whose deleted rows were last reported. */
    private Optional<ListOutcome> incomplete = Optional.empty();

    private boolean checkedEarlierList;

    public SlotWatcher(RecoveryOptions options, Duration interval, ProgressLog progress, Consumer<Update> listener) {
        this.options = options;

        this.progress = progress;
        this.listener = listener;
        this.readiness = new ServiceReadiness(options);
        this.backoff = new Backoff(Collections.min(List.of(interval, MAX_BACKOFF)), MAX_BACKOFF);
    }

    void check(RecoveryTarget target) throws SQLException, InterruptedException {
        try (Connection connection = RecoverySession.open(target.address(), CHECK_TIMEOUT)) {
            SlotDatabase database = target.database(connection);
            ReportedState status = target.connector().status();
            SlotContext found = database.read(Optional.empty());
            Symptoms symptoms = new Symptoms(
                    ConnectorStatus.of(status),
                    found.slot().filter(slot -> !slot.lost()).isPresent(),
                    database.hasReader(),
                    found.server().replayPending());
            if (!status.mayBeStopped()) {
                stoppedOn = Optional.empty();
            }
            reinsertion = reinsertion.filter(attempt -> !attempt.isDeliveredBy(found));
            Optional<String> missingRole = database.missingOwnerRole();
            if (found.server().standby()) {
                report(State.WAITING, "The server is a standby. --jdbc-url must lead to the primary.");
            } else if (!found.server().mayRegister()) {
                report(
                        State.WAITING,
                        "This role could not recover the slot. Use a member of the outbox's owner role with REPLICATION.");
            } else if (missingRole.isPresent()) {
                report(
                        State.WAITING,
                        "This role could not recover the slot. Log in as the outbox's owner, " + missingRole.get()
                                + ", or as a member of that role, with REPLICATION.");
            } else if (status.mayHideStop()) {
                // Plan without a backoff once the connector has a worker again.
                planned = Optional.empty();
                report(State.WAITING, "Not recovering: " + ReportedState.NO_WORKER);
            } else if (status.taskRuns()
                    && !status.hasFailed()
                    && symptoms.active()
                    && !symptoms.replayPending()
                    && !database.hasUnattendedStop()) {
                planned = Optional.empty();
                readiness.checkIfDue(connection, target, found);
                reportRunning(target, database);
            } else if (!planned.equals(Optional.of(symptoms)) || System.nanoTime() - nextPlan >= 0) {
                attempt(connection, target, database, symptoms);
            }
        }
    }

    private void attempt(Connection connection, RecoveryTarget target, SlotDatabase database, Symptoms symptoms)
            throws SQLException, InterruptedException {
        if (!target.lock().tryAcquire(connection)) {
            report(State.WAITING, "Another instance is checking or recovering slot " + target.slot() + ".");
            return;
        }
        attempts = planned.equals(Optional.of(symptoms)) ? attempts + 1 : 1;
        planned = Optional.of(symptoms);
        try {
            RecoverySession.setTimeout(connection, PLAN_TIMEOUT);
            Optional<String> refusal =
                    target.misdirection(connection).map(wrong -> wrong.problem() + ". " + wrong.fix());
            if (refusal.isEmpty()) {
                refusal = target.versions(connection).problem();
            }
            if (refusal.isPresent()) {
                report(State.WAITING, "Not recovering: " + refusal.get());
            } else {
                recover(new RecoveryPlanner(connection, target, options, progress), database);
            }
        } finally {
            nextPlan = System.nanoTime() + backoff.delay(attempts).toNanos();
        }
    }

    private void recover(RecoveryPlanner planner, SlotDatabase database) throws SQLException, InterruptedException {
        String server = Sql.text(planner.connection(), "SELECT pg_postmaster_start_time()");
        if (!planner.target().connector().status().mayBeStopped()) {
            // Clear the record of our own stop, because the next stop may be an operator's.
            database.clearUnattendedStop();
        }
        boolean ownStop = database.hasUnattendedStop()
                || stoppedOn.filter(earlier -> !earlier.equals(server)).isPresent();
        RecoveryPlanner.Planned found = planner.plan(ownStop);
        RecoveryPlan plan = found.plan();
        if (!plan.refusals().isEmpty()) {
            report(State.WAITING, "Not recovering: " + String.join(" ", plan.refusals()));
            return;
        }
        boolean reinserts = plan.action().replays() && !plan.lists();
        long limit = WalEstimate.limit(planner.connection());
        Optional<String> repeated = reinsertion.flatMap(attempt -> attempt.refusal(limit));
        if (reinserts
                && repeated.isPresent()
                && found.context().slot().filter(ReplicationSlot::lost).isPresent()) {
            report(State.WAITING, "Not recovering: " + repeated.get());
            return;
        }
        // Reading Kafka takes long enough for an operator to step in.
        boolean stoppedMeanwhile = found.facts().connector() != ConnectorStatus.INTERRUPTED
                && planner.target().connector().status().mayBeStopped();
        if (plan.action() == RecoveryPlan.Action.NONE || stoppedMeanwhile) {
            return;
        }
        // The recovery replaces the offset that has this count.
        reportIfIncomplete(planner.target());
        report(State.RECOVERING, plan.summary());
        if (!planner.checkpoints().isEmpty()) {
            report(State.RECOVERING, planner.checkpoints().note());
        }
        found.whyNotListed()
                .ifPresent(reason -> report(State.RECOVERING, "Rows are reinserted, because " + reason + "."));
        stoppedOn = Optional.of(server);
        long events;
        Lsn start = database.read(Optional.empty()).server().end();
        SlotRecovery recovery = new SlotRecovery(planner, step -> report(State.RECOVERING, step));
        // Report them before their list is replaced, in case this process ends.
        reportDeleted(found.deletedFromList());
        try {
            events = recovery.apply(found).map(SlotReplay.Result::events).orElse(0L);
        } finally {
            reportDeleted(recovery.deleted() - found.deletedFromList());
            if (reinserts) {
                reinsertion = Optional.of(new ReinsertionAttempt(limit, start, walEnd(planner.target())));
            }
        }
        stoppedOn = Optional.empty();
        listed = plan.lists() ? Optional.of(events) : Optional.empty();
        ResumedTask task = new ResumedTask(planner);
        if (!task.awaitStart()) {
            task.undoneResume().ifPresent(advice -> report(State.WAITING, advice));
        } else if (listed.isEmpty()) {
            reportRecovered(events);
        }
    }

    /** Over a new connection, because a failed replay can have closed its own. */
    private static Lsn walEnd(RecoveryTarget target) throws SQLException {
        try (Connection connection = RecoverySession.open(target.address(), CHECK_TIMEOUT)) {
            return Lsn.parse(Sql.text(connection, "SELECT pg_current_wal_lsn()::text"));
        }
    }

    /** Does not wait for a list, so that other shards are recovered meanwhile. */
    private void reportRunning(RecoveryTarget target, SlotDatabase database) throws SQLException {
        Optional<ListPosition> position = database.unfinishedList()
                .flatMap(list -> target.connector().listPosition())
                .filter(each -> !each.isFinished());
        if (position.isPresent()) {
            report(
                    State.RECOVERING,
                    "Published " + position.get().delivered() + " of "
                            + Words.count(position.get().events(), "event") + ".");
            checkedEarlierList = false;
            return;
        }
        // Offsets are expensive to read, and a list may have ended while no instance was running.
        boolean complete = (listed.isPresent() || !checkedEarlierList) && !reportIfIncomplete(target);
        // Reading an offset blocks while Kafka is down, and the slot may have been lost since.
        if (!database.hasReader()) {
            return;
        }
        if (complete) {
            listed.ifPresent(this::reportRecovered);
        }
        checkedEarlierList = true;
        listed = Optional.empty();
        String streaming = "The task is running, and slot " + target.slot() + " is being read." + readiness.limits();
        listener.accept(readiness
                .obstacle()
                .map(reason -> new Update(State.WAITING, reason))
                .orElse(new Update(State.STREAMING, streaming, readiness.needsOperator())));
    }

    private boolean reportIfIncomplete(RecoveryTarget target) {
        Optional<ListOutcome> latest = Optional.of(
                        ListOutcome.of(target.connector().listPosition(), 0))
                .filter(list -> list.gone() > 0);
        if (!latest.equals(incomplete)) {
            latest.ifPresent(list -> report(State.INCOMPLETE, list.summary()));
        }
        incomplete = latest;
        return latest.isPresent();
    }

    private void reportDeleted(long rows) {
        if (rows > 0) {
            report(State.INCOMPLETE, ListOutcome.describeGone(rows));
        }
    }

    private void reportRecovered(long events) {
        report(State.RECOVERED, "Replayed " + Words.count(events, "event") + ", and the task is reading the slot.");
    }

    private void report(State state, String message) {
        listener.accept(new Update(state, message));
    }
}
