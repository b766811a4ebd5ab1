package io.outboxcdc.pipeline.connect.file;

import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLParser;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads Strimzi's {@code KafkaConnector} resources, or plain settings, from YAML. Errors quote no value. */
final class ConnectorYaml {

    private ConnectorYaml() {}

    static List<JsonNode> documents(String text) {
        List<JsonNode> documents = new ArrayList<>();
        try (YAMLParser parser = new YAMLFactory().createParser(text)) {
            while (parser.nextToken() != null) {
                documents.add(node(parser));
            }
        } catch (IOException e) {
            Matcher lines = Pattern.compile("(?s).* in 'reader', (line \\d+, column \\d+)")
                    .matcher(String.valueOf(e.getMessage()));
            throw new IllegalArgumentException(
                    lines.lookingAt()
                            ? "invalid YAML at " + lines.group(1)
                                    + ": use plain spaces instead of tabs or non-breaking ones, and put values with special characters in single quotes"
                            : "the YAML is too large, is nested too deeply, or has a control character or an unquoted template");
        }
        return documents.stream().filter(JsonNode::isObject).toList();
    }

    /** The connectors of a manifest in the form of Connect's REST API. Other resources are skipped. */
    static Stream<JsonNode> connectors(JsonNode resource) {
        if (!resource.path("kind").asText().equals("KafkaConnector")) {
            return resource.path("items").valueStream().flatMap(ConnectorYaml::connectors);
        }
        JsonNode spec = resource.path("spec");
        if (!(spec.path("config") instanceof ObjectNode config)
                || !spec.hasNonNull("class")
                || !resource.path("metadata").hasNonNull("name")) {
            throw new IllegalArgumentException(
                    "a KafkaConnector needs metadata.name, spec.class and spec.config; check the indentation");
        }
        config.set("connector.class", spec.get("class"));
        config.set("tasks.max", spec.get("tasksMax"));
        config.set("connector.plugin.version", spec.get("version"));
        return Stream.of(config.set("name", resource.path("metadata").get("name")));
    }

    /** Converts a YAML node to JSON. Jackson's own YAML parser would turn an alias into its name, and 1.10 into 1.1. */
    private static JsonNode node(YAMLParser parser) throws IOException {
        if (parser.isCurrentAlias()) {
            throw invalid(parser, "aliases are not supported; write the value out");
        }
        if (parser.currentToken() == JsonToken.START_ARRAY) {
            ArrayNode array = JsonNodeFactory.instance.arrayNode();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                array.add(node(parser));
            }
            return array;
        }
        if (parser.currentToken() == JsonToken.START_OBJECT) {
            ObjectNode object = JsonNodeFactory.instance.objectNode();
            while (parser.nextToken() != JsonToken.END_OBJECT) {
                String key = parser.currentName();
                if (object.has(key)) {
                    throw invalid(parser, "duplicate key '" + key + "'; keep one");
                }
                parser.nextToken();
                object.set(key, node(parser));
            }
            return object;
        }
        return parser.currentToken() == JsonToken.VALUE_NULL
                ? JsonNodeFactory.instance.nullNode()
                : JsonNodeFactory.instance.textNode(parser.getText());
    }

    private static IllegalArgumentException invalid(YAMLParser parser, String mistake) {
        return new IllegalArgumentException(
                "invalid YAML at line " + parser.currentTokenLocation().getLineNr() + ": " + mistake);
    }
}
