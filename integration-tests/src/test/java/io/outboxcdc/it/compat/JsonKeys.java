package io.outboxcdc.it.compat;

import com.fasterxml.jackson.databind.JsonNode;

import java.util.List;
import java.util.stream.Stream;

/** The keys of a JSON document as paths, such as {@code .slots[].state}. */
final class JsonKeys {

    private JsonKeys() {}

    static List<String> of(JsonNode document) {
        return below("", document).distinct().toList();
    }

    private static Stream<String> below(String path, JsonNode node) {
        if (node.isArray()) {
            return node.valueStream().flatMap(element -> below(path + "[]", element));
        }
        return node.propertyStream().flatMap(member -> {
            String key = path + "." + member.getKey();
            return Stream.concat(Stream.of(key), below(key, member.getValue()));
        });
    }
}
