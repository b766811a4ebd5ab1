package io.outboxcdc.pipeline.connect;

import com.fasterxml.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** A worker's validation of a configuration: the keys that its plugins declare, and the errors by key. */
public record ConfigCheck(Set<String> knownKeys, Map<String, List<String>> problems) {

    public static ConfigCheck of(JsonNode configs) {
        ConfigCheck check = new ConfigCheck(new HashSet<>(), new TreeMap<>());
        for (JsonNode key : configs) {
            check.knownKeys.add(key.at("/definition/name").asText());
            key.at("/value/errors")
                    .forEach(error -> check.problems
                            .computeIfAbsent(key.at("/value/name").asText(), name -> new ArrayList<>())
                            .add(error.asText()));
        }
        return check;
    }
}
