package io.outboxcdc.monitor.act;

import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.SlotState;
import io.outboxcdc.pipeline.connect.TaskFailure;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.sql.internal.task.Lsn;

import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/** Whether restarting a task is safe, and whether it can help. */
final class RestartRules {

    /** The slot states in which a restart may help a task that reports RUNNING. */
    private static final Set<SlotState> STUCK = EnumSet.of(SlotState.INACTIVE, SlotState.STALLED_DOWNSTREAM);

    private RestartRules() {}

    /** Why the task must not be restarted, as the end of a sentence. */
    static Optional<String> refusal(SlotStatus slot, ConnectorFacts facts, RestartPlan plan) {
        if (slot.finding().state().impact() == SlotState.Impact.SKIPS_EVENTS) {
            return Optional.of(": its slot is " + slot.finding().state());
        }
        Optional<Lsn> stored = slot.observation().offsetPosition();
        if (stored.isPresent() && plan.wasSeenAhead(stored.get())) {
            return Optional.of(": its stored offset " + stored.get()
                    + " is not from this server's WAL, so it would skip all earlier events");
        }
        return isRetriable(facts)
                ? Optional.empty()
                : Optional.of(", since a restart cannot fix this: " + cause(facts));
    }

    /** Whether a restart may help. A task resumes by itself after a Kafka outage, and a restart would repeat long decoding. */
    static boolean isStuck(SlotStatus slot, ConnectorFacts facts) {
        return (STUCK.contains(slot.finding().state()) || slot.observation().isQuiet())
                && (slot.observation().recovery().isEmpty() || slot.finding().state() == SlotState.INACTIVE)
                && !slot.observation().beingDecoded()
                && !slot.observation().isSlotReleased()
                && slot.observation().waitReason().isEmpty()
                && !handlesStall(slot, facts)
                && slot.observation().otherSlot().isEmpty()
                && facts.reported().isRunning()
                && slot.observation().connectReadsKafka();
    }

    /** Whether the database reported its state and the end of its WAL, without which the offset cannot be checked. */
    static boolean databaseAnswers(SlotStatus slot) {
        return slot.observation().server().value().isPresent()
                && slot.observation().headAfterOffset().isPresent();
    }

    /** Whether the connector's offset is past the end of the primary's WAL. False on a standby, which may merely lag. */
    static boolean isOfOtherWal(SlotStatus slot) {
        return slot.finding().state() == SlotState.OFFSET_AHEAD
                && slot.observation()
                        .server()
                        .value()
                        .filter(server -> !server.inRecovery())
                        .isPresent();
    }

    /** A connected task of {@code OutboxConnector} reconnects or fails by itself, so it is waiting for Kafka. */
    private static boolean handlesStall(SlotStatus slot, ConnectorFacts facts) {
        return slot.finding().state() != SlotState.INACTIVE && facts.followsKeepalives();
    }

    private static boolean isRetriable(ConnectorFacts facts) {
        return facts.reported().failedTasks().stream()
                .flatMap(task -> task.failure().stream())
                .allMatch(failure -> failure.retriable() || failure.isAccessDenied());
    }

    static String cause(ConnectorFacts facts) {
        return facts.firstFailure().map(TaskFailure::cause).orElse("no cause is given");
    }
}
