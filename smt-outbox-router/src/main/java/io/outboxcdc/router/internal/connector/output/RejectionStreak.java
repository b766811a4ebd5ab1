package io.outboxcdc.router.internal.connector.output;

import io.outboxcdc.router.internal.link.RejectedException;
import io.outboxcdc.router.internal.link.RejectedException.Scope;
import io.outboxcdc.sql.internal.task.TaskCode;

import java.util.ArrayList;
import java.util.List;

/** Fails the task when rejections point to its configuration, which would otherwise turn every event into a dead letter. */
final class RejectionStreak {

    private final int limit;
    private final RejectionHistory history;

    /** The ids in the streak that were not looked up yet. One query at the limit covers them all. */
    private final List<Object> unchecked = new ArrayList<>();

    private boolean anyAccepted;
    private int length;

    RejectionStreak(int limit, RejectionHistory history) {
        this.history = history;
        this.limit = limit;
    }

    void accepted() {
        anyAccepted = true;
        length = 0;
        unchecked.clear();
    }

    /**
     * Counts a rejection, and throws if the configuration appears to be at fault. {@code typeVaries} tells whether another row
     * could have reached the failed transform or converter with another data type.
     */
    void rejected(Object eventId, RejectedException rejection, boolean typeVaries) {
        if (limit == 0 || history.isReleasing() || (anyAccepted && rejection.scope == Scope.RECORD)) {
            return;
        }
        if (!anyAccepted && !typeVaries && rejection.scope == Scope.TYPE) {
            throw OutputException.misconfigured(
                    rejection.why + ", because it does not take the type that the router produces");
        }
        unchecked.add(eventId);
        if (++length > limit) {
            length -= history.countRedriven(unchecked);
            unchecked.clear();
        }
        if (length > limit) {
            throw new OutputException(
                    TaskCode.TOO_MANY_REJECTIONS,
                    "More than " + limit + " consecutive events were rejected; for the last, "
                            + rejection.why
                            + ". Correct the configuration or the registry, then restart the task. If the events are at fault, raise "
                            + OutputLimits.MAX_REJECTIONS + " or set it to 0.");
        }
    }
}
