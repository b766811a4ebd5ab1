package io.outboxcdc.admin.connect;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A connector's configuration as people keep it: the settings alone, as {@code PUT /connectors/{name}/config} takes them, or
 * {@code {"name": ..., "config": {...}}}, as {@code POST /connectors} does.
 *
 * @param name empty when the file names none
 * @param settings sorted by name
 */
public record ConnectorFile(Optional<String> name, Map<String, String> settings) {

    private static final String NAME = "name";

    /**
     * Reads the text of a file.
     *
     * @throws IllegalArgumentException if it is something else; the message quotes nothing of it, since secrets may be there
     */
    public static ConnectorFile parse(String text) {
        JsonNode json = ConnectorJson.parse(text);
        JsonNode config = json.path("config").isObject() ? json.path("config") : json;
        if (!config.isObject()) {
            throw new IllegalArgumentException("expected a JSON object of settings");
        }
        Map<String, String> settings = new TreeMap<>();
        for (Map.Entry<String, JsonNode> setting : config.properties()) {
            if (setting.getValue().isContainerNode()) {
                throw new IllegalArgumentException(
                        "the value of " + setting.getKey() + " must be a string; write a list as \"a,b\"");
            }
            if (!setting.getValue().isNull()) {
                settings.put(setting.getKey(), setting.getValue().asText());
            }
        }
        Optional<String> inside = Optional.ofNullable(settings.remove(NAME));
        Optional<String> outside = Optional.ofNullable(json.path(NAME).textValue());
        return new ConnectorFile(outside.or(() -> inside), Collections.unmodifiableMap(settings));
    }

    /** Settings as Connect takes them, in the shorter form. */
    public static String json(Map<String, String> settings) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        settings.forEach(json::put);
        return json.toString();
    }
}
