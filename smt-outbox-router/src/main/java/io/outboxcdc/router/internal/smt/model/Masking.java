package io.outboxcdc.router.internal.smt.model;

import java.util.Set;

/**
 * What the transforms after the router may hide of an event, and its dead letter must therefore omit.
 *
 * @param headers the names of the headers that are dropped
 */
public record Masking(boolean value, boolean key, Set<String> headers) {

    public static final Masking NONE = new Masking(false, false, Set.of());
}
