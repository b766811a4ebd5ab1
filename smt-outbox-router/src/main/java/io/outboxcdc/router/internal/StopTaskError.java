package io.outboxcdc.router.internal;

/**
 * Fails a task despite {@code errors.tolerance=all}. Connect would catch any {@link Exception} of a transform, skip the record and
 * commit a later offset. An {@link Error} ends only that task, which resumes at the record after a restart.
 */
public final class StopTaskError extends Error {
    private static final long serialVersionUID = 1L;
    private static final String ERROR_HANDLER = "org.apache.kafka.connect.runtime.errors.RetryWithToleranceOperator";

    /** The message omits the cause's, which may quote a row. */
    private StopTaskError(RuntimeException cause) {
        super(
                "The task stops regardless of errors.tolerance, because skipping this record could lose an event.",
                cause);
    }

    /**
     * Throws a {@code StopTaskError} if Connect's error handler is on the call stack. Other callers, such as Debezium's engine
     * and the polling relay, expect the exception itself.
     */
    public static void throwIfCalledByConnect(RuntimeException cause) {
        if (StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().equals(ERROR_HANDLER)))) {
            throw new StopTaskError(cause);
        }
    }
}
