package io.outboxcdc.router.internal.header;

import java.util.Locale;

/** Names of record headers that have a fixed meaning. */
public final class HeaderNames {

    public static final String ID = "id";
    static final String TRACEPARENT = "traceparent";
    static final String TRACESTATE = "tracestate";
    static final String BAGGAGE = "baggage";
    public static final String ERROR_REASON = "outbox.error.reason";
    public static final String ERROR_MESSAGE = "outbox.error.message";
    public static final String ERROR_COLUMN = "outbox.error.column";
    public static final String SOURCE_LSN = "outbox.source.lsn";
    public static final String SOURCE_TX = "outbox.source.tx";

    private static final String OURS = "outbox.";
    private static final String DEBEZIUMS = "__debezium.";

    private HeaderNames() {}

    /**
     * Whether no header of a row may have this name. Consumers look headers up in their own ways, some without regard to
     * case, so {@code ID} is as reserved as {@code id}.
     */
    public static boolean isReserved(String name) {
        return name.equalsIgnoreCase(ID) || startsWith(name, OURS) || startsWith(name, DEBEZIUMS);
    }

    /**
     * Whether the name holds half of a surrogate pair, which JSON can escape and UTF-8 cannot write. The producer reckons with
     * another length than it then writes, and the broker refuses the whole batch each time it comes. In a value it becomes a
     * question mark.
     */
    static boolean hasHalfPair(String name) {
        int character;
        for (int i = 0; i < name.length(); i += Character.charCount(character)) {
            character = name.codePointAt(i);
            if (character >= Character.MIN_SURROGATE && character <= Character.MAX_SURROGATE) {
                return true;
            }
        }
        return false;
    }

    public static boolean isTrace(String name) {
        return !traceName(name).isEmpty();
    }

    /** Which of the trace headers this name is, in any case; empty for others. */
    static String traceName(String name) {
        String trace = switch (name.length()) {
            case 11 -> TRACEPARENT;
            case 10 -> TRACESTATE;
            case 7 -> BAGGAGE;
            default -> "";
        };
        return !trace.isEmpty() && name.toLowerCase(Locale.ROOT).equals(trace) ? trace : "";
    }

    private static boolean startsWith(String name, String prefix) {
        // Most names are told by their first character, and each header of each row comes by.
        return !name.isEmpty()
                && Character.toLowerCase(name.charAt(0)) == prefix.charAt(0)
                && name.regionMatches(true, 0, prefix, 0, prefix.length());
    }
}
