package io.outboxcdc.cli.topics;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;

import java.util.Optional;

import static java.nio.charset.StandardCharsets.UTF_8;
/** Reads the headers that the router writes, whichever header converter they went through. */
public final class HeaderText {
    public static final String ID = "id";
    public static final String ERROR_REASON = "outbox.error.reason";

    /** Marks a replayed event. It comes from the row's headers column, where names starting with {@code outbox.} are reserved. */
    public static final String REPLAY = "outbox-replay";

    private static final ObjectMapper JSON = new ObjectMapper().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    private HeaderText() {}

    /** The last header of that name; empty when it is missing or null. */
    public static Optional<String> of(Headers headers, String name) {
        return Optional.ofNullable(headers.lastHeader(name))
                .map(Header::value)
                .map(value -> unwrap(new String(value, UTF_8)));
    }

    /** Removes the quotes or the schema envelope that Connect's {@code JsonConverter} puts around a header or a key. */
    public static String unwrap(String text) {
        if (!text.startsWith("\"") && !text.startsWith("{\"schema\":")) {
            return text;
        }
        try {
            JsonNode json = JSON.readTree(text);
            JsonNode value = json.isObject() ? json.path("payload") : json;
            return value.isValueNode() ? unwrap(value.asText()) : text;
        } catch (JsonProcessingException notJson) {
            return text;
        }
    }
}
