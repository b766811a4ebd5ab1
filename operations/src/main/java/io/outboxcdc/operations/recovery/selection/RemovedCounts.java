package io.outboxcdc.operations.recovery.selection;

/**
 * Counts the rows whose records Kafka may have removed.
 *
 * @param delivered those that were provably delivered before, or whose absence was accepted
 * @param uncertain those that may or may not have been
 */
public record RemovedCounts(long delivered, long uncertain) {
    public static final RemovedCounts NONE = new RemovedCounts(0, 0);
}
