package io.outboxcdc.pipeline.connect.file;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;

import java.util.List;
import java.util.Map;

/** Parses JSON as strictly as Kafka Connect does. Errors name the mistake but, unlike Jackson's, quote no value. */
final class ConnectorJson {
    private static final ObjectMapper JSON = new ObjectMapper()
            .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS, DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .configure(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES, false);

    /** Advice for each of Jackson's lenient modes. The first mode that gets the parser further identifies the mistake. */
    private static final List<Map.Entry<JsonReadFeature, String>> MISTAKES = List.of(
            Map.entry(JsonReadFeature.ALLOW_TRAILING_COMMA, "remove the trailing comma before the closing bracket"),
            Map.entry(JsonReadFeature.ALLOW_JAVA_COMMENTS, "JSON does not allow comments"),
            Map.entry(JsonReadFeature.ALLOW_YAML_COMMENTS, "JSON does not allow comments"),
            Map.entry(JsonReadFeature.ALLOW_SINGLE_QUOTES, "use double quotes, not single quotes"),
            Map.entry(JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES, "put the key in double quotes"),
            Map.entry(JsonReadFeature.ALLOW_BACKSLASH_ESCAPING_ANY_CHARACTER, "write a backslash as \\\\"),
            Map.entry(
                    JsonReadFeature.ALLOW_UNESCAPED_CONTROL_CHARS,
                    "a string has a line break or tab; close it, or write \\n or \\t"));

    private ConnectorJson() {}

    static JsonNode parse(String text) {
        try {
            return JSON.readTree(text);
        } catch (JsonProcessingException e) {
            JsonLocation at = e.getLocation();
            throw new IllegalArgumentException(
                    at == null
                            ? "the JSON is nested too deeply or has an oversized value"
                            : "invalid JSON at line %d, column %d: %s"
                                    .formatted(at.getLineNr(), at.getColumnNr(), mistake(text, e)));
        }
    }

    private static String mistake(String text, JsonProcessingException failure) {
        String message = failure.getOriginalMessage();
        if (message.startsWith("Duplicate field")) {
            return message.replace("Duplicate field", "duplicate key") + "; keep one";
        }
        if (message.startsWith("Unexpected end-of-input")) {
            return "the file ends before the closing quote or bracket";
        }
        if (message.startsWith("Trailing token")) {
            return "more content follows the object; use one connector per file";
        }
        if (message.matches("(?s)Unexpected character \\('\\P{ASCII}.*")) {
            return "replace the typographic quote, non-breaking space or other non-ASCII character";
        }
        long offset = failure.getLocation().getCharOffset();
        return MISTAKES.stream()
                .filter(mistake -> parsesPast(text, mistake.getKey(), offset))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse("check for a missing comma, colon or double quote");
    }

    private static boolean parsesPast(String text, JsonReadFeature leniency, long offset) {
        try {
            JSON.reader().with(leniency).readTree(text);
            return true;
        } catch (JsonProcessingException e) {
            return e.getLocation() != null && e.getLocation().getCharOffset() > offset;
        }
    }
}
