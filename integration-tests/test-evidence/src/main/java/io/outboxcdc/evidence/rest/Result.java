package io.outboxcdc.evidence.rest;

import java.time.Duration;
import java.time.Instant;

/**
 * One line of the record.
 *
 * @param state one of the constants, or {@link #LACKS} followed by a program
 * @param release the version of the last run
 * @param passedAt the last commit on which the class passed
 * @param took the duration of the last pass
 */
record Result(String state, String release, String passedAt, Instant ranAt, Duration took) {

    static final String PASSED = "passed";
    static final String FAILED = "failed";
    static final String SKIPPED = "skipped";
    static final String LACKS = "lacks ";
    static final String PENDING = "pending";
    static final String CI = "ci";
    static final String BENCHMARK = "benchmark";

    static Result withoutRun(String state) {
        return new Result(state, "-", "-", Instant.EPOCH, Duration.ZERO);
    }

    /** A run that did not pass keeps the commit and the duration of the last one that did. */
    Result after(String newState, String newRelease, String commit, Instant now, Duration duration) {
        return newState.equals(PASSED)
                ? new Result(newState, newRelease, commit, now, duration)
                : new Result(newState, newRelease, passedAt, now, took);
    }

    boolean isOfAnotherTier() {
        return state.equals(CI) || state.equals(BENCHMARK);
    }
}
