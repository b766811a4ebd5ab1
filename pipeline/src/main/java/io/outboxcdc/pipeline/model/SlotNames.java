package io.outboxcdc.pipeline.model;

import io.outboxcdc.sql.PipelineNames;

import java.util.Optional;

/** Derives a slot's name where Kafka Connect cannot supply it. */
public final class SlotNames {

    private SlotNames() {}

    /**
     * The slot name that {@code outboxctl init} pairs with this connector; empty if {@code init} would reject the connector's
     * name.
     */
    public static Optional<String> usualSlot(String connector) {
        Shard shard = Shard.of(connector);
        try {
            return Optional.of(new Shard(PipelineNames.of(shard.base()).slot(), shard.number(), shard.count()).slot());
        } catch (IllegalArgumentException otherName) {
            return Optional.empty();
        }
    }
}
