package io.outboxcdc.pipeline.connect.file;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;

/** Parses JSON as strictly as Kafka Connect does. Errors quote no value, only the unexpected character. */
final class ConnectorJson {
    private static final ObjectMapper JSON = new ObjectMapper()
            .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS, DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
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
