package io.outboxcdc.monitor.discovery;

import io.outboxcdc.pipeline.model.Pipeline;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The outcome of the latest search.
 *
 * @param pipelines of the watched connectors; empty until Connect has answered
 * @param unchecked the provisional connectors that had no offset. Their first one may still show that they read another server
 * @param notices about the connectors that are not watched, but might be ours
 */
record Discovered(Bindings bindings, Map<String, Pipeline> pipelines, Set<String> unchecked, List<Notice> notices) {

    static Discovered remembered(Bindings bindings) {
        return new Discovered(bindings, Map.of(), Set.of(), List.of());
    }
}
