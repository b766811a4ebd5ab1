package io.outboxcdc.pipeline.connect.file;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.service.PropertiesText;

/** Reads the properties file of a standalone worker's connector. Errors quote no value. */
final class ConnectorProperties {

    private ConnectorProperties() {}

    static JsonNode parse(String text) {
        PropertiesText parsed = PropertiesText.parse(text);
        ObjectNode settings = JsonNodeFactory.instance.objectNode();
        parsed.entries().forEach((key, value) -> {
            if (parsed.duplicateKeys().contains(key)) {
                throw new IllegalArgumentException("duplicate key '" + key + "'; keep one");
            }
            // Connect trims values when it parses them.
            String trimmed = value.trim();
            if (trimmed.matches("\"[^\"]*\"|'[^']*'") && !key.endsWith("password")) {
                throw new IllegalArgumentException(
                        "remove the quotes around the value of " + key + "; in properties they are part of it");
            }
            settings.put(key, trimmed);
        });
        return settings;
    }
}
