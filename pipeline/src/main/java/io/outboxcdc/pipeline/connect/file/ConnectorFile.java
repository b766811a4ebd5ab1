package io.outboxcdc.pipeline.connect.file;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.service.PropertiesText;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A connector's configuration: JSON as Connect's REST API takes it, a Strimzi {@code KafkaConnector}, or properties.
 *
 * @param name empty when the file names none
 * @param settings sorted by name
 */
public record ConnectorFile(Optional<String> name, Map<String, String> settings) {

    private static final String NAME = "name";

    /** Far more than any real connector has. A worker keeps several copies of a configuration in its heap. */
    private static final int MAX_CHARACTERS = 500_000;

    private static final int MAX_SETTINGS = 1_000;

    /** All connectors of a file, and whether Strimzi's operator is meant to deploy them. */
    public record Contents(List<ConnectorFile> connectors, boolean strimzi) {}

    /**
     * Parses a connector's configuration.
     *
     * @throws IllegalArgumentException if it is invalid; the message does not quote the text, which can contain secrets
     */
    public static ConnectorFile parse(String text) {
        List<ConnectorFile> all = parseAll(text).connectors();
        if (all.size() > 1) {
            throw new IllegalArgumentException("it has " + all.size() + " connectors; use one connector per file");
        }
        return all.get(0);
    }

    /** Like {@link #parse}, for a manifest that may have several connectors. */
    public static Contents parseAll(String text) {
        List<JsonNode> documents = documents(text);
        boolean strimzi = documents.stream().anyMatch(document -> document.has("kind"));
        List<ConnectorFile> connectors = documents.stream()
                .flatMap(document -> strimzi ? ConnectorYaml.connectors(document) : Stream.of(document))
                .map(ConnectorFile::of)
                .toList();
        if (connectors.isEmpty()) {
            throw new IllegalArgumentException(
                    strimzi
                            ? "no resource has kind: KafkaConnector"
                            : "expected a JSON object of settings, a KafkaConnector resource, or key=value lines");
        }
        return new Contents(connectors, strimzi);
    }

    /** Parses JSON, YAML or properties. The format is detected from the content, because a pipe has no file extension. */
    private static List<JsonNode> documents(String text) {
        String first = text.lines()
                .map(String::strip)
                .filter(line -> !line.matches("([#!].*)?"))
                .findFirst()
                .orElse("");
        if (first.startsWith("```")) {
            throw new IllegalArgumentException("remove the Markdown code fence");
        }
        if (first.matches("[\\w.-]+\\s*=.*")) {
            return List.of(ConnectorProperties.parse(text));
        }
        return first.matches("[{\\[/].*") ? List.of(ConnectorJson.parse(text)) : ConnectorYaml.documents(text);
    }

    private static ConnectorFile of(JsonNode json) {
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
        requireAtMost(MAX_SETTINGS, settings.size(), "settings");
        requireAtMost(MAX_CHARACTERS, settings.toString().length(), "characters");
        Optional<String> inside = Optional.ofNullable(settings.remove(NAME));
        Optional<String> outside = Optional.ofNullable(json.path(NAME).textValue());
        if (outside.filter(String::isBlank).isPresent()) {
            throw new IllegalArgumentException("the name is empty");
        }
        return new ConnectorFile(outside.or(() -> inside), Collections.unmodifiableMap(settings));
    }

    private static void requireAtMost(int limit, int found, String what) {
        if (found > limit) {
            throw new IllegalArgumentException("it has " + found + " " + what + ", and the limit is " + limit);
        }
    }

    /** Parses JSON as strictly as Kafka Connect does. Errors quote no value, only the unexpected character. */
    static final class ConnectorJson {
        private static final ObjectMapper JSON = new ObjectMapper()
                .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
                .enable(
                        DeserializationFeature.FAIL_ON_TRAILING_TOKENS,
                        DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                .configure(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES, false);

        private ConnectorJson() {}

        static JsonNode parse(String text) {
            try {
                return JSON.readTree(text);
            } catch (JsonProcessingException e) {
                JsonLocation at = e.getLocation();
                if (at == null) {
                    throw new IllegalArgumentException("the JSON is nested too deeply or has an oversized value");
                }
                // Jackson quotes such a token, which can be a password.
                String cause = e.getOriginalMessage().startsWith("Unrecognized token")
                        ? "A value lacks its double quotes"
                        : e.getOriginalMessage();
                throw new IllegalArgumentException(
                        "invalid JSON at line " + at.getLineNr() + ", column " + at.getColumnNr() + ": " + cause
                                + ". Write one object, with straight double quotes and without comments or a trailing comma");
            } catch (NumberFormatException e) {
                throw new IllegalArgumentException("a number in the JSON is out of range; put it in double quotes");
            }
        }
    }

    /** Reads the properties file of a standalone worker's connector. Errors quote no value. */
    static final class ConnectorProperties {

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
}
