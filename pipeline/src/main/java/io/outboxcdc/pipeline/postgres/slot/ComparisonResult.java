package io.outboxcdc.pipeline.postgres.slot;

/** What a comparison with Kafka has found for the rows that a publication may have omitted. */
public sealed interface ComparisonResult {

    /** Kafka has the events of the transactions before this one. */
    record Complete(long before) implements ComparisonResult {}

    record Missing(long events) implements ComparisonResult {}

    record Undecided(String reason) implements ComparisonResult {}
}
