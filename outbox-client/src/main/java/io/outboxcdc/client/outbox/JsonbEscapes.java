package io.outboxcdc.client.outbox;

import io.outboxcdc.client.outbox.internal.StorableText;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the escapes that are valid JSON, but that {@code jsonb} rejects because it stores the characters that they stand for. */
final class JsonbEscapes {

    /** Also matches the other escapes, so that an escaped backslash does not start one. */
    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:u(\\p{XDigit}{4})|.)");

    private static final int HEX = 16;

    private JsonbEscapes() {}

    /** The rest of a sentence about the JSON text; empty if {@code jsonb} accepts its escapes. */
    static Optional<String> problem(String text) {
        // Only U+0000 and the surrogates, from U+D800, can be rejected.
        if (!text.contains("\\u0000") && !text.contains("\\ud") && !text.contains("\\uD")) {
            return Optional.empty();
        }
        return StorableText.problem(ESCAPE.matcher(text).replaceAll(escape -> {
            String digits = escape.group(1);
            return digits == null ? " " : Matcher.quoteReplacement(Character.toString(Integer.parseInt(digits, HEX)));
        }));
    }
}
