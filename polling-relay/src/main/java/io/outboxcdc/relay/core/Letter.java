package io.outboxcdc.relay.core;

import java.util.Optional;

/** A row that is published as a dead letter. */
public record Letter(EventRow row, String reason, boolean blamesType) {

    /** What it holds under strict order: nothing without a key, and the key under every type if its own type is in doubt. */
    public Optional<AggregateKey> holds() {
        AggregateKey own = row.aggregate();
        String key = own.id();
        return key == null || key.isBlank() ? Optional.empty() : Optional.of(blamesType ? own.ofAnyType() : own);
    }
}
