package io.outboxcdc.stack;

/**
 * The number of brokers and Connect workers in a stack. With three or more brokers, the replication factor is 3 and
 * {@code min.insync.replicas} is 2.
 */
public record StackSize(int brokers, int workers) {

    /** One broker and one worker. */
    public static final StackSize ONE_EACH = new StackSize(1, 1);

    private static final int MAX_REPLICAS = 3;

    /** Refuses a stack without a broker. One without a worker is enough for the polling relay. */
    public StackSize {
        if (brokers < 1 || workers < 0) {
            throw new StackException("A stack needs at least one broker and zero or more workers; got %d and %d."
                    .formatted(brokers, workers));
        }
    }

    int replicas() {
        return Math.min(brokers, MAX_REPLICAS);
    }

    /** The value of {@code min.insync.replicas}. */
    int replicasInSync() {
        return replicas() == MAX_REPLICAS ? 2 : 1;
    }
}
