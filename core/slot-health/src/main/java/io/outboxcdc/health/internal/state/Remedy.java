package io.outboxcdc.health.internal.state;

import io.outboxcdc.admin.internal.state.InactiveSlot;

import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Advice with SQL statements. Each statement has its own line, so that it can be pasted. */
public final class Remedy {

    private static final Pattern STATEMENT = Pattern.compile("(SELECT|ALTER|CHECKPOINT|ROLLBACK|UPDATE)\\b.*;");

    private Remedy() {}

    public static boolean isStatement(String line) {
        return STATEMENT.matcher(line).matches();
    }

    /** Joins the lines between the statements. */
    public static String paragraphs(String text) {
        StringBuilder joined = new StringBuilder();
        boolean afterStatement = false;
        for (String line : text.lines().toList()) {
            joined.append(afterStatement || isStatement(line) ? "\n" : " ").append(line);
            afterStatement = isStatement(line);
        }
        return joined.toString().strip();
    }

    /** Keeps a user's name for an object from starting a line, where it could pass for a statement. */
    public static String inline(String name) {
        return name.replaceAll("\\R|\\p{Cc}", " ");
    }

    /** A string literal on one line. */
    static String literal(String text) {
        String quoted = "'" + text.replace("'", "''") + "'";
        if (inline(text).equals(text)) {
            return quoted;
        }
        return quoted.codePoints()
                .mapToObj(point -> point < ' ' || point > '~' || point == '\\'
                        ? "\\+%06X".formatted(point)
                        : Character.toString(point))
                .collect(Collectors.joining("", "U&", ""));
    }

    static String terminate(String pid) {
        return "SELECT pg_terminate_backend(" + pid + ");";
    }

    /** How to remove a slot that serves no outbox. */
    static String drop(SlotFacts slot, boolean reconnects) {
        if (slot.slot().synced()) {
            return "Check the slot on the primary, and sync_replication_slots on this standby.";
        }
        // A walsender whose socket is full exits only at the second signal.
        String end =
                "SELECT pg_terminate_backend(active_pid, 5000) OR pg_terminate_backend(active_pid, 5000) FROM pg_replication_slots WHERE slot_name = "
                        + literal(slot.name()) + ";";
        if (slot.temporary()) {
            return "If its session is no longer needed, end it:\n" + end;
        }
        return "If the slot is no longer needed"
                + (slot.active() || reconnects ? ", stop its client and run:\n" + end : ":") + "\n"
                + InactiveSlot.dropStatement(slot.name()) + "\nCHECKPOINT;";
    }
}
