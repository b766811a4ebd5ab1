package io.outboxcdc.stack;

import dev.failsafe.Failsafe;
import dev.failsafe.RetryPolicy;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Asks again and again. */
final class Poll {

    private static final Duration PAUSE = Duration.ofMillis(200);

    private Poll() {}

    /** Until the answer is yes, or the time is over; the last answer. What {@code question} throws ends it. */
    static boolean until(BooleanSupplier question, Duration atMost) {
        return Failsafe.with(RetryPolicy.<Boolean>builder()
                        .handleResult(false)
                        .abortOn(Exception.class)
                        .withDelay(PAUSE)
                        .withMaxRetries(-1)
                        .withMaxDuration(atMost)
                        .build())
                .get(question::getAsBoolean);
    }
}
