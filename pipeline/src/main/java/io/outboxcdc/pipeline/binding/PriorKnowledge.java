package io.outboxcdc.pipeline.binding;

import java.util.Set;

/**
 * What is known before any evidence is read.
 *
 * @param named the connectors or sharded pipelines that the user named
 * @param bound the connectors that evidence has confirmed earlier
 * @param doubted the connectors that were {@link Standing#OFFSET_MISMATCH}. A copy's original must not be taken for ours once it fails
 */
public record PriorKnowledge(Set<String> named, Set<String> bound, Set<String> doubted) {}
