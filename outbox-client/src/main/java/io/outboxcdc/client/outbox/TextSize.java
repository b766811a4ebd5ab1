package io.outboxcdc.client.outbox;

/** How many bytes a text takes in a Kafka record. */
final class TextSize {

    private TextSize() {}

    /** The length in UTF-8, computed without encoding the text. */
    static long utf8(String text) {
        long bytes = 0;
        for (int i = 0; i < text.length(); i++) {
            bytes += utf8(text.charAt(i));
        }
        return bytes;
    }

    /**
     * Estimates the size as {@code jsonb} prints it: without whitespace, except for one space after each comma and colon. It
     * ignores that {@code jsonb} also normalizes escapes and exponents.
     */
    static long jsonb(String text) {
        long bytes = 0;
        boolean inString = false;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (inString) {
                bytes += utf8(c);
                if (c == '\\' && i + 1 < text.length()) {
                    i++;
                    bytes++;
                } else if (c == '"') {
                    inString = false;
                }
            } else if (c == '"') {
                inString = true;
                bytes++;
            } else if (c == ',' || c == ':') {
                bytes += 2;
            } else if (c > ' ') {
                bytes += utf8(c);
            }
        }
        return bytes;
    }

    /** The length of one char in UTF-8. Each half of a surrogate pair counts as two bytes. */
    private static int utf8(char c) {
        if (c < 0x80) {
            return 1;
        }
        return c < 0x800 || Character.isSurrogate(c) ? 2 : 3;
    }
}
