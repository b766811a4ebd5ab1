package io.outboxcdc.client.outbox.internal;

import java.util.Optional;
import java.util.regex.Pattern;

/** Finds text that no PostgreSQL database can store. The driver silently replaces an unpaired surrogate with a question mark. */
public final class StorableText {

    private static final Pattern LONE_SURROGATE = Pattern.compile("\\p{Cs}");

    private StorableText() {}

    /** The rest of a sentence about the text; empty if it can be stored. */
    public static Optional<String> problem(String text) {
        if (text.indexOf('\0') >= 0) {
            return Optional.of("contains the character U+0000, which PostgreSQL cannot store");
        }
        if (LONE_SURROGATE.matcher(text).find()) {
            return Optional.of("contains an unpaired surrogate; check whether the text was truncated");
        }
        return Optional.empty();
    }
}
