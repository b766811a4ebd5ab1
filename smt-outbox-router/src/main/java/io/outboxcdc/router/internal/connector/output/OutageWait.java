package io.outboxcdc.router.internal.connector.output;

import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.connect.errors.ConnectException;
import org.slf4j.LoggerFactory;

import java.time.Duration;

/** Suspends the task while a service that the current record needs is unavailable. */
@FunctionalInterface
public interface OutageWait {

    /** Returns whether to retry, which is false once the task is stopping. */
    boolean pause(Duration delay) throws ReflectiveOperationException, InterruptedException;

    /** As {@link #pause}, with unchecked exceptions. */
    default boolean pauseOrFail(Duration delay) {
        try {
            return pause(delay);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        } catch (ReflectiveOperationException e) {
            throw new ConnectException("Cannot commit the records that were sent before the task waits", e);
        }
    }

    /** As {@link #pause}, but also returns false if the task is interrupted or cannot wait. */
    default boolean tryPause(Duration delay) {
        try {
            return pause(delay);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ReflectiveOperationException e) {
            LoggerFactory.getLogger(OutageWait.class).warn("Cannot keep the task waiting", e);
        }
        return false;
    }
}
