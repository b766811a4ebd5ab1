package io.outboxcdc.stack;

/**
 * How many brokers and Connect workers a stack has. With three brokers and more each record is kept by three, of which two
 * must have it.
 */
public record StackSize(int brokers, int workers) {

    /** What a demo needs. */
    public static final StackSize ONE_EACH = new StackSize(1, 1);

    private static final int MOST_REPLICAS = 3;

    /** Refuses a stack without a broker. One without a worker is enough for the polling relay. */
    public StackSize {
        if (brokers < 1 || workers < 0) {
            throw new StackException("A stack needs at least one broker and zero or more workers; got %d and %d."
                    .formatted(brokers, workers));
        }
    }

    int replicas() {
        return Math.min(brokers, MOST_REPLICAS);
    }

    /** How many replicas must have a record before its writer is told so. */
    int replicasInSync() {
        return replicas() == MOST_REPLICAS ? 2 : 1;
    }
}
