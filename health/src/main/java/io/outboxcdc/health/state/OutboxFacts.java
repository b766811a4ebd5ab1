package io.outboxcdc.health.state;

import io.outboxcdc.pipeline.Problem;

import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * The outbox's estimated size.
 *
 * @param partitions oldest first
 * @param aheadSeconds until inserts find no partition; empty if they always do
 * @param makeAheadSeconds how far ahead maintenance creates partitions
 * @param findings about partitioning and retention
 * @param serverOffsets whether it has an offset table for Debezium Server
 * @param deletion why it may lack an event that the slot had not delivered, should the slot be lost
 */
public record OutboxFacts(
        long estimatedRows,
        long bytes,
        List<Partition> partitions,
        OptionalDouble aheadSeconds,
        double makeAheadSeconds,
        Optional<InsertCount> inserts,
        List<Problem> findings,
        boolean serverOffsets,
        Optional<String> deletion) {

    /** {@code bounds} is the output of {@code pg_get_expr}. */
    public record Partition(String name, String bounds) {}

    public OutboxFacts with(InsertCount count, Optional<String> deleted) {
        return new OutboxFacts(
                estimatedRows,
                bytes,
                partitions,
                aheadSeconds,
                makeAheadSeconds,
                Optional.of(count),
                findings,
                serverOffsets,
                deleted);
    }

    /**
     * How far ahead partitions exist, divided by how far ahead maintenance creates them. At least 1 while maintenance works, and
     * 0 when inserts fail.
     */
    public OptionalDouble aheadRatio() {
        return aheadSeconds.isEmpty()
                ? OptionalDouble.empty()
                : OptionalDouble.of(Math.max(0, aheadSeconds.getAsDouble()) / makeAheadSeconds);
    }
}
