package io.outboxcdc.client.outbox.internal;

import java.util.Optional;

/** Finds text that no PostgreSQL database can store. The driver silently replaces an unpaired surrogate with a question mark. */
public final class StorableText {

    private StorableText() {}

    /** The rest of a sentence about the text; empty if it can be stored. */
    public static Optional<String> problem(String text) {
        if (text.indexOf('\0') >= 0) {
            return Optional.of("contains the character U+0000, which PostgreSQL cannot store");
        }
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i)) && !isPairAt(text, i) && !isPairAt(text, i - 1)) {
                return Optional.of("contains an unpaired surrogate; check whether the text was truncated");
            }
        }
        return Optional.empty();
    }

    private static boolean isPairAt(String text, int index) {
        return index >= 0 && Character.isSupplementaryCodePoint(text.codePointAt(index));
    }
}
