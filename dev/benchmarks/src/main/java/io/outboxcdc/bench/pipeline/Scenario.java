package io.outboxcdc.bench.pipeline;

/** The workloads, in the order in which they run. */
public enum Scenario {
    DRAIN_240B_X10("drain-240b-x10", 240, 10),
    DRAIN_240B_X1("drain-240b-x1", 240, 1),
    DRAIN_4KB_X10("drain-4kb-x10", 4096, 10),
    DRAIN_4KB_X1("drain-4kb-x1", 4096, 1),
    LATENCY("latency", 240, 1),
    /** A drain of its own, because its forced garbage collections would distort the others. */
    MEMORY("memory", 4096, 10),
    WRITER("writer", 240, 1);

    final int payloadBytes;
    final int rowsPerTransaction;
    private final String label;

    Scenario(String label, int payloadBytes, int rowsPerTransaction) {
        this.label = label;
        this.payloadBytes = payloadBytes;
        this.rowsPerTransaction = rowsPerTransaction;
    }

    @Override
    public String toString() {
        return label;
    }
}
