package io.outboxcdc.pipeline.connect.file;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.Properties;

/** Reads the properties file of a standalone worker's connector. Errors quote no value. */
final class ConnectorProperties {

    private ConnectorProperties() {}

    static JsonNode parse(String text) {
        ObjectNode settings = JsonNodeFactory.instance.objectNode();
        Properties reader = new Properties() {
            private static final long serialVersionUID = 1;

            @Override
            public synchronized @Nullable Object put(Object key, Object value) {
                if (settings.has(key.toString())) {
                    throw new IllegalArgumentException("duplicate key '" + key + "'; keep one");
                }
                if (value.toString().trim().matches("\"[^\"]*\"|'[^']*'")
                        && !key.toString().endsWith("password")) {
                    throw new IllegalArgumentException(
                            "remove the quotes around the value of " + key + "; in properties they are part of it");
                }
                // Connect trims values when it parses them.
                settings.put(key.toString(), value.toString().trim());
                return null;
            }
        };
        try {
            reader.load(new StringReader(text));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return settings;
    }
}
