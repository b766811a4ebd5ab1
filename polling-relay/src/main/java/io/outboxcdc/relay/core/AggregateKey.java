package io.outboxcdc.relay.core;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.Set;
import java.util.function.Function;

/** The aggregate within which an event keeps its order. A part can be null only if the table lacks its constraints. */
public record AggregateKey(@Nullable String type, @Nullable String id) {

    /** A wildcard that matches this id in every aggregate type. */
    public AggregateKey ofAnyType() {
        return new AggregateKey("", id);
    }

    /**
     * One part of each key, for an SQL array. Null becomes empty, so the two block each other; the table's constraints
     * allow neither.
     */
    public static String[] parts(Set<AggregateKey> keys, Function<AggregateKey, @Nullable String> part) {
        return keys.stream()
                .map(key -> Objects.requireNonNullElse(part.apply(key), ""))
                .toArray(String[]::new);
    }
}
