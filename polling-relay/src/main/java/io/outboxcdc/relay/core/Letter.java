package io.outboxcdc.relay.core;

import java.util.Optional;

/** A row that is published as a dead letter. */
public record Letter(EventRow row, String reason, boolean omitsValue) {

    /**
     * The aggregate that this dead letter blocks under {@code on.invalid.event=hold}: none if the row has no key, and
     * the key in every aggregate type if the row has no type.
     */
    public Optional<AggregateKey> holds() {
        AggregateKey own = row.aggregate();
        String key = own.id();
        return key == null || key.isBlank() ? Optional.empty() : Optional.of(lacksType() ? own.ofAnyType() : own);
    }

    public boolean lacksType() {
        String type = row.aggregate().type();
        return type == null || type.isBlank();
    }
}
