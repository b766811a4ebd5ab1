package io.outboxcdc.router.internal.smt.header;

import io.outboxcdc.router.internal.smt.model.HeaderNames;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Splits the usual headers column: a few strings without escapes, as PostgreSQL prints a {@code jsonb} object. Setting up a JSON
 * parser for each row would cost more than the rest of its routing.
 */
final class PlainHeaders {

    private static final String START = "{\"";
    private static final String AFTER_NAME = "\": \"";
    private static final String AFTER_VALUE = "\", \"";
    private static final String END = "\"}";

    /** Bounds the search for duplicate names. */
    private static final int MAX_MEMBERS = 16;

    private PlainHeaders() {}

    /** Empty for any other text, which needs the parser. */
    static Optional<List<EventHeader>> read(String text) {
        if (text.equals("{}")) {
            return Optional.of(List.of());
        }
        if (!text.startsWith(START) || !text.endsWith(END) || !isUnescaped(text)) {
            return Optional.empty();
        }
        List<EventHeader> members = new ArrayList<>();
        int nameStart = START.length();
        while (members.size() < MAX_MEMBERS) {
            int nameEnd = text.indexOf('"', nameStart);
            int valueStart = nameEnd + AFTER_NAME.length();
            int valueEnd = text.indexOf('"', valueStart);
            if (!text.startsWith(AFTER_NAME, nameEnd) || valueEnd < 0) {
                break;
            }
            String name = text.substring(nameStart, nameEnd);
            if (HeaderNames.hasUnpairedSurrogate(name) || contains(members, name)) {
                break;
            }
            members.add(new EventHeader(name, text.substring(valueStart, valueEnd)));
            if (valueEnd + END.length() == text.length()) {
                return Optional.of(members);
            }
            if (!text.startsWith(AFTER_VALUE, valueEnd)) {
                break;
            }
            nameStart = valueEnd + AFTER_VALUE.length();
        }
        return Optional.empty();
    }

    private static boolean isUnescaped(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < ' ' || text.charAt(i) == '\\') {
                return false;
            }
        }
        return true;
    }

    private static boolean contains(List<EventHeader> members, String name) {
        for (EventHeader member : members) {
            if (member.name().equals(name)) {
                return true;
            }
        }
        return false;
    }
}
