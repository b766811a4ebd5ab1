package io.outboxcdc.pipeline;

import dev.failsafe.Failsafe;
import dev.failsafe.FailsafeException;
import dev.failsafe.RetryPolicy;
import dev.failsafe.RetryPolicyBuilder;
import dev.failsafe.function.CheckedSupplier;

import java.time.Duration;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Waits for a condition. */
public final class Poll {

    private static final Duration PAUSE = Duration.ofMillis(200);

    private Poll() {}

    /** Reads the state that a caller waits for. */
    @FunctionalInterface
    public interface Probe<T, E extends Exception> {
        T read() throws E;
    }

    /** Returns whether {@code question} became true in time. An exception from it ends the wait. */
    public static boolean until(BooleanSupplier question, Duration atMost) {
        return until(question, atMost, PAUSE);
    }

    /** The same with another pause between the questions. */
    public static boolean until(BooleanSupplier question, Duration atMost, Duration pause) {
        return repeat(question::getAsBoolean, Boolean::booleanValue, atMost, pause);
    }

    /** Returns the first reading that is {@code done}, or the last one at the timeout. Passes on the probe's exception and an interrupt. */
    public static <T, E extends Exception> T until(
            Probe<T, E> probe, Predicate<T> done, Duration atMost, Duration pause) throws E, InterruptedException {
        try {
            return repeat(probe::read, done, atMost, pause);
        } catch (FailsafeException e) {
            if (e.getCause() instanceof InterruptedException interrupt) {
                // Failsafe sets the flag again, which would abort the caller's cleanup.
                Thread.interrupted();
                throw interrupt;
            }
            @SuppressWarnings("unchecked") // Failsafe wraps only checked exceptions
            E checked = (E) Objects.requireNonNull(e.getCause());
            throw checked;
        }
    }

    private static <T> T repeat(CheckedSupplier<T> probe, Predicate<T> done, Duration atMost, Duration pause) {
        RetryPolicyBuilder<T> policy = RetryPolicy.<T>builder()
                .handleResultIf(reading -> !done.test(reading))
                .abortOn(Throwable.class);
        if (atMost.compareTo(pause) > 0) {
            policy.withDelay(pause).withMaxRetries(-1).withMaxDuration(atMost);
        } else {
            // Failsafe refuses a delay that is not shorter than the limit.
            policy.withMaxRetries(0);
        }
        return Failsafe.with(policy.build()).get(probe);
    }
}
