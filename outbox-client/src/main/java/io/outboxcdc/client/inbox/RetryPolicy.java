package io.outboxcdc.client.inbox;

import io.outboxcdc.sql.internal.Backoff;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * When and how often a failed message is retried. Later messages with its key wait; other keys continue.
 *
 * @param firstDelay the delay before the first retry; it doubles with each attempt, plus up to 25% jitter
 * @param maxDelay the longest delay, before jitter
 * @param maxAttempts the maximum number of attempts, or empty for no limit
 * @param deadLetterTopic receives a message after its last attempt, which releases its key; if empty, the message is
 *     parked and blocks its key
 */
public record RetryPolicy(
        Duration firstDelay, Duration maxDelay, OptionalInt maxAttempts, Optional<String> deadLetterTopic) {

    private static final RetryPolicy FOREVER =
            new RetryPolicy(Duration.ofSeconds(1), Duration.ofMinutes(5), OptionalInt.empty(), Optional.empty());

    public RetryPolicy {
        if (firstDelay.toMillis() <= 0 || maxDelay.compareTo(firstDelay) < 0) {
            throw new IllegalArgumentException("The retry delays are " + firstDelay + " and " + maxDelay
                    + ". The initial delay must be at least 1 ms and must not exceed the maximum.");
        }
        if (maxAttempts.isPresent() && maxAttempts.getAsInt() < 1) {
            throw new IllegalArgumentException(
                    "The maximum number of attempts is " + maxAttempts.getAsInt() + "; it must be at least 1.");
        }
        if (deadLetterTopic.isPresent() && maxAttempts.isEmpty()) {
            throw new IllegalArgumentException("A dead-letter topic needs a maximum number of attempts.");
        }
    }

    /** Retries without limit, with delays from one second to five minutes. Never reorders a key. */
    public static RetryPolicy forever() {
        return FOREVER;
    }

    /** Returns a copy with these delays. */
    public RetryPolicy withDelays(Duration first, Duration longest) {
        return new RetryPolicy(first, longest, maxAttempts, deadLetterTopic);
    }

    /** Returns a copy that parks a message after this many attempts, until an operator retries or discards it. */
    public RetryPolicy parkAfter(int attempts) {
        return new RetryPolicy(firstDelay, maxDelay, OptionalInt.of(attempts), Optional.empty());
    }

    /** Returns a copy that sends a message to a dead-letter topic after this many attempts, and releases its key. */
    public RetryPolicy deadLetterAfter(int attempts, String topic) {
        return new RetryPolicy(firstDelay, maxDelay, OptionalInt.of(attempts), Optional.of(topic));
    }

    /** The policy that applies to this failure. */
    RetryPolicy forFailure(Throwable reason) {
        return Failures.causes(reason).anyMatch(ParkMessageException.class::isInstance) ? parkAfter(1) : this;
    }

    private boolean isExhausted(int attempts) {
        return maxAttempts.isPresent() && attempts >= maxAttempts.getAsInt();
    }

    /** Whether a message goes to the dead-letter topic in place of another attempt. */
    boolean sendsDeadLetter(int attempts) {
        return isExhausted(attempts) && deadLetterTopic.isPresent();
    }

    /** Whether a message is parked for an operator after this many attempts. */
    boolean parks(int attempts) {
        return isExhausted(attempts) && deadLetterTopic.isEmpty();
    }

    /** Describes for the log what happens to a message after this many failed attempts. */
    String consequence(int attempts) {
        if (sendsDeadLetter(attempts)) {
            return "it goes to the dead-letter topic, and later messages with its key continue";
        }
        return parks(attempts)
                ? "it is parked, and its key is blocked until you run outboxctl inbox retry or discard"
                : "its key is blocked until the retry, and other keys continue";
    }

    /** The delay before the next attempt. It is zero after the last one, so that a dead letter is sent at once. */
    long delayMillis(int attempts) {
        if (attempts == 0 || (maxAttempts.isPresent() && attempts == maxAttempts.getAsInt())) {
            return 0;
        }
        return backoff().jitteredMillis(attempts);
    }

    /** The maximum delay, including jitter. A retry time further ahead means that the clock moved back. */
    long longestDelayMillis() {
        return backoff().maxJitteredMillis();
    }

    private Backoff backoff() {
        return new Backoff(firstDelay.toMillis(), maxDelay.toMillis());
    }
}
