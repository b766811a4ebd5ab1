package io.outboxcdc.router.internal.smt.header;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.outboxcdc.router.internal.smt.model.DeadLetterReason;
import io.outboxcdc.router.internal.smt.model.HeaderNames;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Converts the headers column, a JSON object, to header values. It parses no numbers and builds no tree, so each value keeps
 * its stored text.
 */
public final class HeadersJson {

    /** Disables Jackson's limits, because PostgreSQL has accepted the document. The record's size is checked later. */
    public static final JsonFactory JSON = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNumberLength(Integer.MAX_VALUE)
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
                    .maxNestingDepth(Integer.MAX_VALUE)
                    .build())
            // Each row can have new names. A symbol table would keep growing, and rejects too many hash collisions.
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .build();

    public sealed interface Result {}

    /**
     * The members in order, without nulls. Of duplicate names the last wins, as in jsonb.
     *
     * @param dropped the number of members omitted because their names are not valid Unicode
     */
    public record Members(List<EventHeader> texts, int dropped) implements Result {

        static Members of(Map<String, String> byName) {
            List<EventHeader> texts = byName.entrySet().stream()
                    .filter(member -> !HeaderNames.hasUnpairedSurrogate(member.getKey()))
                    .map(member -> new EventHeader(member.getKey(), member.getValue()))
                    .toList();
            return new Members(texts, byName.size() - texts.size());
        }
    }

    public record Refused(DeadLetterReason reason, String why) implements Result {}

    static final Members NO_MEMBERS = new Members(List.of(), 0);

    private HeadersJson() {}

    /**
     * Reads the headers of one row.
     *
     * @param value JSON text, an hstore, or null for SQL NULL
     */
    public static Result ofColumn(@Nullable Object value) {
        if (value == null) {
            return NO_MEMBERS;
        }
        if (value instanceof Map<?, ?> hstore) {
            Map<String, String> members = new LinkedHashMap<>();
            hstore.forEach((name, text) -> {
                if (text != null) {
                    members.put(String.valueOf(name), String.valueOf(text));
                }
            });
            return Members.of(members);
        }
        return read((String) value);
    }

    static Result read(String text) {
        Optional<List<EventHeader>> plain = PlainHeaders.read(text);
        return plain.isPresent() ? new Members(plain.get(), 0) : parse(text);
    }

    static Result parse(String text) {
        try (JsonParser parser = JSON.createParser(text)) {
            JsonToken first = parser.nextToken();
            if (first == JsonToken.START_OBJECT) {
                Members members = Members.of(members(parser, text));
                return parser.nextToken() == null ? members : notJson(parser);
            }
            if (first == null) {
                return new Refused(DeadLetterReason.HEADERS_NOT_JSON, "the headers are empty");
            }
            parser.skipChildren();
            if (parser.nextToken() != null) {
                return notJson(parser);
            }
            return first == JsonToken.VALUE_NULL
                    ? NO_MEMBERS
                    : new Refused(DeadLetterReason.HEADERS_NOT_OBJECT, "the headers are not a JSON object");
        } catch (JsonProcessingException e) {
            // Omit the parser's message, because it quotes the headers.
            JsonLocation where = e.getLocation();
            return new Refused(
                    DeadLetterReason.HEADERS_NOT_JSON,
                    where == null
                            ? "the headers cannot be read as JSON"
                            : "the headers are invalid JSON at character " + where.getCharOffset());
        } catch (IOException e) {
            throw new UncheckedIOException("Reading headers from memory failed", e);
        }
    }

    private static Map<String, String> members(JsonParser parser, String text) throws IOException {
        Map<String, String> members = new LinkedHashMap<>();
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String name = parser.currentName();
            JsonToken value = parser.nextToken();
            if (value == JsonToken.VALUE_NULL) {
                members.remove(name);
            } else if (value.isStructStart()) {
                int start = (int) parser.currentTokenLocation().getCharOffset();
                parser.skipChildren();
                int end = (int) parser.currentTokenLocation().getCharOffset() + 1;
                members.put(name, compact(text, start, end));
            } else {
                members.put(name, parser.getText());
            }
        }
        return members;
    }

    /** The document without the blanks between its tokens; the tokens themselves stay as they are written. */
    private static String compact(String text, int start, int end) {
        StringBuilder compact = new StringBuilder(end - start);
        boolean quoted = false;
        for (int i = start; i < end; i++) {
            char c = text.charAt(i);
            if (quoted && c == '\\') {
                compact.append(c).append(text.charAt(++i));
                continue;
            }
            if (c == '"') {
                quoted = !quoted;
            }
            if (quoted || c > ' ') {
                compact.append(c);
            }
        }
        return compact.toString();
    }

    private static Refused notJson(JsonParser parser) {
        return new Refused(
                DeadLetterReason.HEADERS_NOT_JSON,
                "the headers have trailing content, at character "
                        + parser.currentTokenLocation().getCharOffset());
    }
}
