package io.outboxcdc.stack;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The result of a worker's validation of a connector configuration.
 *
 * @param knownKeys the keys that the connector, transforms and converters declare. Any other key is a typo, which
 *     Connect does not report
 * @param problems the error messages by key; empty if the configuration is valid
 */
public record ConfigCheck(Set<String> knownKeys, Map<String, List<String>> problems) {

    /** Makes immutable copies of the collections. */
    public ConfigCheck {
        knownKeys = Set.copyOf(knownKeys);
        problems = Map.copyOf(problems);
    }
}
