package io.outboxcdc.router.internal.connector.output;

import java.time.Duration;

/** Suspends the task while a service that the current record needs is unavailable. */
@FunctionalInterface
public interface OutageWait {

    /** Returns whether to retry, which is false once the task is stopping. */
    boolean pause(Duration delay) throws ReflectiveOperationException, InterruptedException;
}
