package io.outboxcdc.router.internal.connector.continuity;

import io.outboxcdc.router.internal.connector.continuity.Decision.Fail;
import io.outboxcdc.sql.internal.task.ListPosition;
import io.outboxcdc.sql.internal.task.TaskCode;
import io.outboxcdc.sql.internal.task.TaskReason;

import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * A decision on where to read, and the exceptions that can replace it. {@link StartCheck} applies them in the order of this file.
 *
 * @param continuity has the offset that the decision is about, which an exception can replace too
 */
record StartDecision(Continuity continuity, Decision decision) {

    static StartDecision of(Continuity continuity) throws SQLException {
        return new StartDecision(continuity, continuity.decide());
    }

    /** After a change of {@code slot.name}, the former slot can show that an apparent gap has no events. */
    StartDecision orByFormerSlot(Optional<FormerSlotCheck> former) throws SQLException {
        return former.isPresent() && failsWith(TaskCode.OFFSET_GAP)
                ? new StartDecision(
                        continuity, former.get().reconsider(continuity).orElse(decision))
                : this;
    }

    /** Discards an unusable offset if the settings ask for it, but only for an unregistered slot. The operator must recover a registered one. */
    StartDecision orWithoutOffset(BooleanSupplier mayDiscard) throws SQLException {
        return decision instanceof Fail && continuity.server().registration().isEmpty() && mayDiscard.getAsBoolean()
                ? of(continuity.withStored(Map.of()))
                : this;
    }

    /** A recovery has listed missing events for this slot, and only an offset that names the list makes the task publish them. */
    StartDecision unlessListIsSkipped(boolean awaitsList) {
        if (proceeds() && awaitsList && ListPosition.of(continuity.stored()).isEmpty()) {
            String problem = "follows a recovery list that the stored offset does not cover";
            return new StartDecision(continuity, Fail.gap(TaskReason.STATE_MISMATCH, problem));
        }
        return this;
    }

    boolean proceeds() {
        return !(decision instanceof Fail || decision instanceof Decision.Wait);
    }

    boolean failsWith(TaskCode code) {
        return decision instanceof Fail fail && fail.code() == code;
    }
}
