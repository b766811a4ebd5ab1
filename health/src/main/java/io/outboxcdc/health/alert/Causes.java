package io.outboxcdc.health.alert;

import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.ConnectorView;
import io.outboxcdc.health.state.Observation;
import io.outboxcdc.health.state.RecoveryAdvice;
import io.outboxcdc.health.state.Retention;
import io.outboxcdc.health.state.SlotState;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.binding.Misdirection;
import io.outboxcdc.pipeline.check.finding.CommandHints;
import io.outboxcdc.pipeline.connect.TaskFailure;
import io.outboxcdc.pipeline.postgres.slot.SlotRegistration;

import java.util.Map;
import java.util.Optional;

import static io.outboxcdc.health.alert.Diagnosis.Kind.BACKGROUND;
import static io.outboxcdc.health.alert.Diagnosis.Kind.CAUSE;
import static io.outboxcdc.health.alert.Diagnosis.Kind.ERROR;
import static io.outboxcdc.health.alert.Diagnosis.Kind.STEP;
import static io.outboxcdc.health.alert.Diagnosis.NONE;
import static io.outboxcdc.health.alert.Diagnosis.cause;

/** Names what broke. Every alert that follows from one cause gets the same sentence, error, steps and runbook section. */
public final class Causes {

    private Causes() {}

    /** What keeps a slot from delivering, or the monitor from seeing that, whether or not an alert fires yet. */
    public static Optional<Problem> problem(SlotStatus slot, HealthSample all) {
        if (slot.observation().isRelayed()) {
            return Optional.empty();
        }
        Diagnosis found = ofState(slot);
        Optional<HealthSample.ClusterStatus> cluster =
                slot.expected().connector().flatMap(connector -> all.cluster(connector.cluster()));
        if (found.first(CAUSE).isEmpty()
                && cluster.isPresent()
                && slot.observation().kafkaFailure().isPresent()) {
            found = kafka(cluster.get());
        } else if (found.first(CAUSE).isEmpty()
                && slot.observation().connector() instanceof ConnectorView.Unreachable(Reading<?> failed)) {
            found = connect(failed);
        }
        return found.problem("slot " + slot.expected().key());
    }

    /** Why a slot is in its state; no parts if the state needs no cause. */
    public static Diagnosis of(SlotStatus status) {
        Observation sample = status.observation();
        String slot = "replication slot " + status.expected().slot();
        String client = status.expected()
                .connector()
                .map(connector -> "Connector " + connector.name())
                .orElse("The client");
        boolean dropped =
                sample.registration().filter(SlotRegistration::wasDropped).isPresent();
        String missing =
                dropped ? "The monitor has dropped %s before its WAL filled the disk." : "The %s does not exist.";
        return switch (status.finding().state()) {
            case UNKNOWN -> database(sample.server());
            case MISSING ->
                sample.wrongDatabase()
                        .map(Causes::misdirected)
                        .orElse(cause(AlertRule.SLOT_MISSING, missing.formatted(slot)));
            case LOST -> cause(AlertRule.SLOT_LOST, "PostgreSQL has invalidated " + slot + ".");
            case OFFSET_GAP -> summary(AlertRule.OFFSET_GAP);
            case OFFSET_AHEAD -> summary(AlertRule.OFFSET_AHEAD);
            case PUBLICATION_BROKEN -> summary(AlertRule.PUBLICATION_BROKEN);
            case UNRESERVED -> cause(AlertRule.SLOT_UNRESERVED, "The next checkpoint may invalidate " + slot + ".");
            case BLOCKED_BY_STANDBY -> cause(AlertRule.BLOCKED_BY_STANDBY, client + " is waiting for a standby.");
            case HELD_BY_TRANSACTION ->
                cause(AlertRule.HELD_BY_TRANSACTION, "An open transaction keeps " + slot + " from releasing WAL.");
            case INACTIVE -> stopped(sample, client, AlertRule.SLOT_INACTIVE, "Nothing reads " + slot + ".");
            case HUNG_CLIENT ->
                stopped(
                        sample,
                        client,
                        AlertRule.HUNG_CLIENT,
                        client + " is connected to " + slot + ", but does not respond.");
            case STALLED_DOWNSTREAM ->
                stopped(sample, client, AlertRule.STALLED_DOWNSTREAM, client + " has stalled on " + slot + ".");
            // A slot can flow for a moment after its task has failed.
            case BACKPRESSURE, CATCHING_UP, RETAINING_WAL, OK ->
                sample.failure().isPresent()
                        ? stopped(sample, client, AlertRule.TASK_FAILED, "")
                        : sample.misdirection()
                                .filter(_ -> status.finding().state() == SlotState.OK)
                                .map(Causes::misdirected)
                                .orElse(NONE);
        };
    }

    /** The cause of the slot's state, the evidence and the steps. With minutes left, only a higher WAL limit is sure to work in time. */
    static Diagnosis ofState(SlotStatus slot) {
        Diagnosis cause = of(slot);
        // The state's text would quote the error again.
        return Diagnosis.finding(
                        cause.first(ERROR).isPresent() ? "" : slot.finding().describe())
                .with(BACKGROUND, retainedWal(slot))
                .and(cause)
                .and(steps(slot))
                .urging(slot.timeAdvice().orElse(""));
    }

    /** The steps that remove the cause of the slot's state: the most specific one, then the state's general remedy. */
    static Diagnosis steps(SlotStatus slot) {
        return NONE.with(
                        STEP,
                        recoveryServiceStep(slot).or(() -> of(slot).first(STEP)).or(() -> failedTaskStep(slot)))
                .with(slot.finding().steps())
                .step(needsDoctor(slot) ? "If the cause is unclear, run outboxctl doctor." : "")
                .map(CommandHints.of(slot.expected())::complete);
    }

    /** Doctor can take a minute, so it is not suggested beside a direct remedy. */
    private static boolean needsDoctor(SlotStatus slot) {
        Observation sample = slot.observation();
        return slot.finding().state().impact() == SlotState.Impact.STALLED
                && slot.expected().servesOutbox()
                && !sample.usesDebeziumServer()
                && !sample.reported().isHalted()
                && !slot.measures().forecast().lossImminent()
                && sample.failure()
                        .filter(failure ->
                                failure.isAccessDenied() && failure.fix().isPresent())
                        .isEmpty();
    }

    private static Optional<String> recoveryServiceStep(SlotStatus slot) {
        Observation sample = slot.observation();
        if (!slot.finding().state().skipsEvents() || sample.recoveryService().isEmpty()) {
            return Optional.empty();
        }
        if (sample.isKafkaDown()) {
            return Optional.of("Restore Kafka, which is unreachable. The unattended recovery is waiting for it.");
        }
        // The report can quote the task's failure.
        return RecoveryAdvice.whyServiceWaits(sample)
                .filter(why -> !Diagnosis.namesEvent(why)
                        && sample.failure().filter(TaskFailure::mayNameEvent).isEmpty())
                .map(why -> "Act on what the unattended recovery reports, because it is waiting: \"" + why + "\"");
    }

    private static Optional<String> failedTaskStep(SlotStatus slot) {
        Observation sample = slot.observation();
        // Until the slot, the pause or Kafka is dealt with, a restart would lose events, be refused, or fail.
        if (sample.failure().isEmpty()
                || slot.finding().state().skipsEvents()
                || sample.reported().isHalted()
                || sample.isKafkaDown()) {
            return Optional.empty();
        }
        TaskFailure failure = sample.failure().get();
        String restart = failure.retriable()
                ? "Run outboxctl restart, unless the task has been restarted by then."
                : "Fix the task's error, then run outboxctl restart.";
        boolean needsFix = !failure.retriable() || failure.isAccessDenied();
        return Optional.of(needsFix ? failure.fix().orElse(restart) : restart);
    }

    /** Empty if the state already says how much WAL the slot retains. */
    static String retainedWal(SlotStatus slot) {
        Retention retention = slot.observation().retention();
        String amount = retention.isOverdue()
                ? retention.describe()
                : Words.bytes(slot.measures().retainedBytes()) + " of WAL";
        return switch (slot.finding().state()) {
            case MISSING, RETAINING_WAL -> "";
            case OK -> retention.isOverdue() ? "" : "It holds " + amount + ".";
            default -> "It holds " + amount + ".";
        };
    }

    static Diagnosis database(Reading<?> failed) {
        return cause(AlertRule.DATABASE_UNREADABLE, "The monitor cannot read the database.")
                .and(failure(failed, "Check that the server is running and accepts the monitor's login."));
    }

    static Diagnosis kafka(HealthSample.ClusterStatus cluster) {
        String ownAccess = "Kafka Connect can reach it, so events can flow. Check connect." + cluster.name()
                + ".kafka.* in the monitor's configuration, and the network path to the brokers.";
        Reading<?> failed = cluster.kafka().orElse(Reading.known(Map.of()));
        return cluster.connectReadsKafka()
                ? cause(AlertRule.KAFKA_UNREADABLE, "").and(failure(failed, "")).urging(ownAccess)
                : kafka(failed);
    }

    private static Diagnosis kafka(Reading<?> failed) {
        return cause(AlertRule.KAFKA_UNREADABLE, "Kafka is unreachable.")
                .and(failure(failed, "Check the brokers, and restart those that are down."));
    }

    static Diagnosis connect(Reading<?> failed) {
        return cause(AlertRule.CONNECT_UNREADABLE, "The monitor cannot read Kafka Connect.")
                .and(failure(failed, "Check the Connect workers."));
    }

    /** Quotes the server's error, with the remedy that the commands give for it too. {@code usual} is the step for an unknown cause. */
    private static Diagnosis failure(Reading<?> failed, String usual) {
        return NONE.quoting(failed.problem().map(Problem::cause).or(failed::reason))
                .step(failed.problem()
                        .map(Problem::fix)
                        .filter(fix -> !fix.isEmpty())
                        .orElse(usual));
    }

    static Diagnosis misdirected(Misdirection wrong) {
        Diagnosis cause = wrong.kind() == Misdirection.Kind.KAFKA
                ? cause(AlertRule.KAFKA_UNREADABLE, "The monitor and the connector use different Kafka clusters.")
                : cause(AlertRule.CONNECT_UNREADABLE, "The monitor and the connector use different databases.");
        return cause.quoting(Optional.of(wrong.summary())).step(wrong.fix());
    }

    /** In the order in which the causes must be removed. */
    private static Diagnosis stopped(Observation sample, String client, AlertRule rule, String unexplained) {
        if (sample.otherSlot().isPresent()) {
            return cause(rule, client + " reads another replication slot.");
        }
        if (sample.reported().isHalted()) {
            return cause(rule, client + (sample.isConnectorStopped() ? " is stopped." : " is paused."));
        }
        if (sample.isKafkaDown()) {
            return kafka(sample.kafka().orElseThrow());
        }
        // A connected client does not stall because its worker's REST API is unavailable.
        if (sample.connector() instanceof ConnectorView.Unreachable(Reading<?> failed) && !sample.isSlotActive()) {
            return sample.misdirection(Misdirection.Kind.CONNECTOR)
                    .map(Causes::misdirected)
                    .orElse(connect(failed));
        }
        if (sample.failure().isEmpty()) {
            return cause(rule, unexplained);
        }
        TaskFailure failure = sample.failure().get();
        String what = failure.isPasswordRejected()
                ? " cannot log in, because PostgreSQL rejects its password."
                : failure.isAccessDenied() ? " is denied access." : " has a failed task.";
        return cause(AlertRule.TASK_FAILED, client + what).quoting(Optional.of(failure.cause()));
    }

    private static Diagnosis summary(AlertRule rule) {
        return cause(rule, rule.summary() + ".");
    }
}
