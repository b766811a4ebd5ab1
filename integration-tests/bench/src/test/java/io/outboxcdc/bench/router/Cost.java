package io.outboxcdc.bench.router;

/**
 * A router's cost per record, including the creation of the input record.
 *
 * @param nanos median time, in nanoseconds
 * @param bytes median allocation, in bytes
 */
public record Cost(double nanos, double bytes) {}
