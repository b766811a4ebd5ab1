package io.outboxcdc.relay.core;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.Set;
import java.util.function.Function;

/** Whose order an event belongs to. Either part is null only in a table that lacks the checks. */
public record AggregateKey(@Nullable String type, @Nullable String id) {

    /** Stands for this id under every aggregate type. */
    public AggregateKey ofAnyType() {
        return new AggregateKey("", id);
    }

    /** For an SQL array. NULL and empty wait together: neither is in a table that has its checks. */
    public static String[] parts(Set<AggregateKey> keys, Function<AggregateKey, @Nullable String> part) {
        return keys.stream()
                .map(key -> Objects.requireNonNullElse(part.apply(key), ""))
                .toArray(String[]::new);
    }
}
