package io.outboxcdc.router.internal.smt.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;

/** Reads a JSON document so that no number is rounded and no member is lost. */
public final class JsonReader {

    /** Converters and other later steps recurse over the document, so a deeper one could overflow the stack. */
    public static final int MAX_DEPTH = 500;

    /** The time to parse a number grows with the square of its length. */
    static final int MAX_DIGITS = 10_000;

    private static final int DIGITS_OF_DOUBLE = 15;

    /** Up to this many names, searching a list is as fast as building a set. */
    private static final int FEW_NAMES = 8;

    private static final JsonFactory JSON = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNumberLength(MAX_DIGITS)
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
                    .maxNestingDepth(MAX_DEPTH)
                    .build())
            // Hash collisions between names must not reject a document.
            .disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .build();

    private JsonReader() {}

    static @Nullable Object read(String text) throws NotExpressibleException {
        try (JsonParser parser = JSON.createParser(text)) {
            if (parser.nextToken() == null) {
                throw new NotExpressibleException("the payload is blank");
            }
            Object document = value(parser);
            if (parser.nextToken() != null) {
                throw new NotExpressibleException("the payload has trailing content, at character "
                        + parser.currentTokenLocation().getCharOffset());
            }
            return document;
        } catch (StreamConstraintsException e) {
            throw new NotExpressibleException("the payload is nested deeper than " + MAX_DEPTH
                    + " levels or holds a number of more than " + MAX_DIGITS + " characters");
        } catch (JsonProcessingException e) {
            // Omit the parser's message, because it quotes the payload.
            throw new NotExpressibleException(
                    e.getLocation() == null
                            ? "the payload cannot be read as JSON"
                            : "the payload is invalid JSON at character "
                                    + e.getLocation().getCharOffset());
        } catch (IOException e) {
            throw new UncheckedIOException("Reading a payload from memory failed", e);
        }
    }

    private static @Nullable Object value(JsonParser parser) throws IOException, NotExpressibleException {
        return switch (parser.currentToken()) {
            case START_OBJECT -> members(parser);
            case START_ARRAY -> elements(parser);
            case VALUE_STRING -> parser.getText();
            case VALUE_TRUE -> true;
            case VALUE_FALSE -> false;
            case VALUE_NUMBER_INT -> whole(parser);
            case VALUE_NUMBER_FLOAT -> decimal(parser.getText());
            default -> null;
        };
    }

    /** Whether the number has no exponent and at most 15 digits, which a double always preserves. */
    private static boolean everyDoubleKeeps(String text) {
        return text.length() <= DIGITS_OF_DOUBLE && text.indexOf('e') < 0 && text.indexOf('E') < 0;
    }

    private static JsonValue.Members members(JsonParser parser) throws IOException, NotExpressibleException {
        List<String> names = new ArrayList<>();
        List<@Nullable Object> values = new ArrayList<>();
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            names.add(parser.currentName());
            parser.nextToken();
            values.add(value(parser));
        }
        if (repeats(names)) {
            throw new NotExpressibleException("an object has a field twice");
        }
        return new JsonValue.Members(names, values);
    }

    private static boolean repeats(List<String> names) {
        if (names.size() > FEW_NAMES) {
            return new HashSet<>(names).size() < names.size();
        }
        for (int i = 1; i < names.size(); i++) {
            if (names.indexOf(names.get(i)) < i) {
                return true;
            }
        }
        return false;
    }

    private static JsonValue.Elements elements(JsonParser parser) throws IOException, NotExpressibleException {
        List<@Nullable Object> values = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            values.add(value(parser));
        }
        return new JsonValue.Elements(values);
    }

    private static Object whole(JsonParser parser) throws IOException {
        return switch (parser.getNumberType()) {
            case INT -> parser.getIntValue();
            case LONG -> parser.getLongValue();
            default -> new BigDecimal(parser.getText());
        };
    }

    /**
     * A double, as in the stock router, if it prints as the same value. Trailing zeros affect neither type nor scale: 19.90 and
     * 19.99 must have one schema.
     */
    private static Number decimal(String text) {
        if (everyDoubleKeeps(text)) {
            return Double.parseDouble(text);
        }
        BigDecimal exact = new BigDecimal(text);
        double approximately = Double.parseDouble(text);
        return Double.isFinite(approximately)
                        && BigDecimal.valueOf(approximately).compareTo(exact) == 0
                ? (Number) approximately
                : exact.stripTrailingZeros();
    }
}
