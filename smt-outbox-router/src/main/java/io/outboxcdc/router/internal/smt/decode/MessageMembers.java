package io.outboxcdc.router.internal.smt.decode;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.outboxcdc.router.internal.smt.header.HeadersJson;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.Map;

/** Splits the JSON object of a logical message into its members, and preserves the original text of each value. */
final class MessageMembers {

    /**
     * A member's value.
     *
     * @param raw the value's original JSON text
     * @param text the unescaped string, or the text of a number or boolean; null for JSON null, objects and arrays
     */
    record Value(JsonToken token, String raw, @Nullable String text) {

        boolean isNull() {
            return token == JsonToken.VALUE_NULL;
        }

        boolean isString() {
            return token == JsonToken.VALUE_STRING;
        }
    }

    private MessageMembers() {}

    /** @throws InvalidMessageException if the text is not a single JSON object, or has duplicate member names */
    static Map<String, Value> of(String text) throws InvalidMessageException {
        try (JsonParser parser = HeadersJson.JSON.createParser(text)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new InvalidMessageException("the message is not a JSON object");
            }
            Map<String, Value> members = new LinkedHashMap<>();
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                String name = parser.currentName();
                parser.nextToken();
                if (members.put(name, value(parser, text)) != null) {
                    throw new InvalidMessageException("the message has a field twice");
                }
            }
            if (parser.nextToken() != null) {
                throw new InvalidMessageException("the message has trailing content");
            }
            return members;
        } catch (JsonProcessingException e) {
            // Omit the parser's message, because it quotes the payload.
            throw new InvalidMessageException(
                    e.getLocation() == null
                            ? "the message cannot be read as JSON"
                            : "the message is invalid JSON at character "
                                    + e.getLocation().getCharOffset());
        } catch (IOException e) {
            throw new UncheckedIOException("Reading a message from memory failed", e);
        }
    }

    private static Value value(JsonParser parser, String json) throws IOException {
        JsonToken token = parser.currentToken();
        int start = (int) parser.currentTokenLocation().getCharOffset();
        if (token.isStructStart()) {
            parser.skipChildren();
            int end = (int) parser.currentTokenLocation().getCharOffset() + 1;
            return new Value(token, json.substring(start, end), null);
        }
        String text = parser.getText();
        if (token == JsonToken.VALUE_STRING) {
            int end = (int) parser.currentLocation().getCharOffset();
            return new Value(token, json.substring(start, end), text);
        }
        return new Value(token, text, token == JsonToken.VALUE_NULL ? null : text);
    }
}
