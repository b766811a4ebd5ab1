package io.outboxcdc.router.internal.output;

import io.outboxcdc.router.internal.output.RejectedException.Scope;

/** Fails the task when rejections point to its configuration, which would otherwise turn every event into a dead letter. */
final class RejectionStreak {

    private final int limit;
    private boolean anyAccepted;
    private int length;

    RejectionStreak(int limit) {
        this.limit = limit;
    }

    void accepted() {
        anyAccepted = true;
        length = 0;
    }

    /** {@code typeVaries} tells whether another row could have reached the failed step with another type. */
    void rejected(RejectedException rejection, boolean typeVaries) {
        if (limit == 0 || (anyAccepted && rejection.scope == Scope.RECORD)) {
            return;
        }
        if (!anyAccepted && !typeVaries && rejection.scope == Scope.TYPE) {
            throw OutputException.misconfigured(
                    rejection.why + ", because it does not take the type that the router produces");
        }
        if (++length > limit) {
            throw new OutputException(
                    "TOO_MANY_REJECTIONS: More than " + limit + " consecutive events were rejected; for the last, "
                            + rejection.why
                            + ". Correct the configuration or the registry, then restart the task. If the events are at fault, raise "
                            + OutputLimits.MAX_REJECTIONS + " or set it to 0.");
        }
    }
}
