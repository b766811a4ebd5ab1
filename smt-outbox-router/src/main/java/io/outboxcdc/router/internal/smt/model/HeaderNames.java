package io.outboxcdc.router.internal.smt.model;

import java.util.Locale;

/** Names of record headers that have a fixed meaning. */
public final class HeaderNames {

    public static final String ID = "id";
    public static final String TRACEPARENT = "traceparent";
    public static final String TRACESTATE = "tracestate";
    public static final String BAGGAGE = "baggage";
    public static final String REPLAY = "outbox-replay";
    public static final String ERROR_REASON = "outbox.error.reason";
    public static final String ERROR_MESSAGE = "outbox.error.message";
    public static final String ERROR_COLUMN = "outbox.error.column";
    public static final String SOURCE_TABLE = "outbox.source.table";
    public static final String SOURCE_LSN = "outbox.source.lsn";
    public static final String SOURCE_BINLOG = "outbox.source.binlog";
    public static final String SOURCE_TX = "outbox.source.tx";

    private static final String OUTBOX_PREFIX = "outbox.";
    private static final String DEBEZIUM_PREFIX = "__debezium.";

    private HeaderNames() {}

    /** Whether rows must not set this header. Ignores case, because some consumers do. */
    public static boolean isReserved(String name) {
        return name.equalsIgnoreCase(ID) || startsWith(name, OUTBOX_PREFIX) || startsWith(name, DEBEZIUM_PREFIX);
    }

    /**
     * JSON can escape an unpaired surrogate, but UTF-8 cannot encode it. In a header name it makes the producer
     * miscalculate the record's length, and the broker rejects the whole batch on every retry.
     */
    public static boolean hasUnpairedSurrogate(String name) {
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

    /** The lower-case name if this is a trace header, otherwise an empty string. */
    public static String traceName(String name) {
        String trace = switch (name.length()) {
            case 11 -> TRACEPARENT;
            case 10 -> TRACESTATE;
            case 7 -> BAGGAGE;
            default -> "";
        };
        return !trace.isEmpty() && name.toLowerCase(Locale.ROOT).equals(trace) ? trace : "";
    }

    private static boolean startsWith(String name, String prefix) {
        // Runs for every header of every row, and the first character rules out most names.
        return !name.isEmpty()
                && Character.toLowerCase(name.charAt(0)) == prefix.charAt(0)
                && name.regionMatches(true, 0, prefix, 0, prefix.length());
    }
}
