package io.outboxcdc.it.faults;

import io.outboxcdc.delivery.ledger.Verdict;

import java.time.Duration;
import java.util.List;

/**
 * What a trial showed.
 *
 * @param faults how often the pipeline was hurt
 * @param taskRestarts how often the task had failed and was restarted from outside
 * @param deliveredPerSecond the load's average rate, or without a load that of the busiest second
 * @param recoveries for each fault, the time until an event arrived that was committed after it began
 */
record Outcome(
        String name,
        Profile profile,
        int faults,
        int taskRestarts,
        double deliveredPerSecond,
        Verdict verdict,
        List<Duration> recoveries) {

    Outcome {
        recoveries = List.copyOf(recoveries);
    }

    /** Nothing lost, nothing out of order, no more repeats than the profile allows. */
    boolean keepsThePromise() {
        return keepsThePromiseBesideDeadLetters(0);
    }

    /** The same, where just so many rows cannot be published. */
    boolean keepsThePromiseBesideDeadLetters(long deadLetters) {
        return hasAllInOrderBut(deadLetters)
                && verdict.duplicated() <= profile.duplicatesAllowed(faults, deliveredPerSecond);
    }

    /** Nothing lost, nothing out of order, and nothing repeated with either profile. */
    boolean hasEachOnceInOrder() {
        return hasAllInOrder() && verdict.duplicated() == 0;
    }

    /** Nothing lost, nothing out of order, whatever was repeated. */
    boolean hasAllInOrder() {
        return hasAllInOrderBut(0);
    }

    private boolean hasAllInOrderBut(long deadLetters) {
        return verdict.lost() == 0
                && verdict.outOfOrder() == 0
                && verdict.deadLettered() == deadLetters
                && verdict.phantoms() == 0;
    }
}
