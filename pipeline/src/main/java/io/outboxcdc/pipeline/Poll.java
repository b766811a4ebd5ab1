package io.outboxcdc.pipeline;

import dev.failsafe.Failsafe;
import dev.failsafe.RetryPolicy;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Waits for a condition. */
public final class Poll {

    private static final Duration PAUSE = Duration.ofMillis(200);

    private Poll() {}

    /** Returns whether {@code question} became true in time. An exception from it ends the wait. */
    public static boolean until(BooleanSupplier question, Duration atMost) {
        return until(question, atMost, PAUSE);
    }

    /** The same with another pause between the questions. */
    public static boolean until(BooleanSupplier question, Duration atMost, Duration pause) {
        if (atMost.compareTo(pause) <= 0) {
            return question.getAsBoolean();
        }
        return Failsafe.with(RetryPolicy.<Boolean>builder()
                        .handleResult(false)
                        .abortOn(Exception.class)
                        .withDelay(pause)
                        .withMaxRetries(-1)
                        .withMaxDuration(atMost)
                        .build())
                .get(question::getAsBoolean);
    }
}
