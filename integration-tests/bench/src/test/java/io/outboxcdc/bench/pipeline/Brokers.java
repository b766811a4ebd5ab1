package io.outboxcdc.bench.pipeline;

/** The Kafka clusters of the benchmark. Each gets a stack of its own. */
enum Brokers {
    NEAR,
    DISTANT,
    /** With {@code socket.receive.buffer.bytes=-1}, which lets the kernel size the buffer. */
    DISTANT_UNLIMITED,
    /** With replication factor 3 and {@code min.insync.replicas=2}. */
    THREE
}
