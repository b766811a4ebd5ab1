package io.outboxcdc.client.inbox;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Converts text to ASCII without NUL, which every database encoding can store, using Java's Unicode escapes. */
final class EscapedText {

    private static final Pattern ESCAPE = Pattern.compile("\\\\u([0-9a-f]{4})");

    private EscapedText() {}

    /** Also escapes the backslash, so that different texts stay different. */
    static String escape(String text) {
        return text.chars()
                .mapToObj(c -> c > 0 && c < 128 && c != '\\' ? Character.toString(c) : String.format("\\u%04x", c))
                .collect(Collectors.joining());
    }

    static String unescape(String escaped) {
        return ESCAPE.matcher(escaped)
                .replaceAll(
                        escape -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(escape.group(1), 16))));
    }
}
