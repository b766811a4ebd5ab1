package io.outboxcdc.router.internal.smt.json;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * A parsed JSON object or array. Scalars are plain values: null, {@link String}, {@link Boolean}, or the first of
 * {@link Integer}, {@link Long}, {@link Double} and {@link java.math.BigDecimal} that holds the number exactly.
 */
sealed interface JsonValue {

    /**
     * An object.
     *
     * @param values in the order of their names
     */
    record Members(List<String> names, List<@Nullable Object> values) implements JsonValue {

        /**
         * The value of a member; null also where there is no such member.
         *
         * @param expected where the member is in most objects
         */
        @Nullable
        Object get(String name, int expected) {
            int index = expected < names.size() && names.get(expected).equals(name) ? expected : names.indexOf(name);
            return index < 0 ? null : values.get(index);
        }
    }

    /** An array. */
    record Elements(List<@Nullable Object> values) implements JsonValue {}
}
