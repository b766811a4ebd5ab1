package io.outboxcdc.pipeline.check.finding;

import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Builds all advice whose statements discard something. Each step gives its evidence, its cost and the privilege that it needs, and
 * ends with its statements, one per line. Put it after the harmless advice.
 */
public record DestructiveStep(Evidence evidence) {

    private static final String SIGNAL =
            "as a member of pg_signal_backend, or as a superuser if the session is a superuser's";
    private static final int PG_CHECKPOINT_SINCE = 15;
    private static final Pattern NEEDS_ESCAPES = Pattern.compile("\\R|[\\p{Cc}<@]|]\\(|&#?\\w+;");

    /** {@code connects} is whether a client reads the slot, or keeps trying to. */
    public String dropSlot(String slot, boolean connects) {
        return evidence
                + " Dropping the slot discards its unread changes, so its client would have to be resynchronized. The next checkpoint then frees the WAL."
                + " If the slot is no longer needed, "
                + (connects
                        ? "stop its client and run, with REPLICATION and pg_signal_backend:\n" + endReader(slot)
                        : "run with the REPLICATION privilege:")
                + "\n" + drop(slot);
    }

    public String dropStandbySlot(String slot) {
        return evidence
                + " Without its slot, a standby that returns may have to be rebuilt. If the standby is gone, run with the REPLICATION privilege:\n"
                + drop(slot);
    }

    public String dropLostSlot(String slot) {
        return evidence
                + " If it serves no outbox, drop it with the REPLICATION privilege. Its client then needs a new slot and a resynchronization:\n"
                + drop(slot);
    }

    /** The standby's {@code primary_slot_name} still names the slot, so it cannot stream without one. */
    public String recreateStandbySlot(String slot) {
        return evidence
                + " The standby must fetch the removed WAL with its restore_command, or be rebuilt from a base backup."
                + " Stop the standby, recreate the slot with the REPLICATION privilege, and start the standby. If the standby is gone, run only the first statement:\n"
                + drop(slot) + "\nSELECT pg_create_physical_replication_slot(" + literal(slot) + ", true);";
    }

    /** {@code statements} make commits wait for fewer standbys. */
    public String requireFewerStandbys(String statements) {
        return evidence + " To release them without it, require fewer standbys. A failover can then lose commits. "
                + statements;
    }

    public String endTemporarySlot(String slot) {
        return evidence
                + " Ending its session drops the slot, and aborts any backup or copy that uses it. To do so, run "
                + SIGNAL + ":\n" + endReader(slot);
    }

    /** The statement does nothing once the transaction has ended, since a pool may have reused the session by then. */
    public String endTransaction(String pid, String xid) {
        return evidence + " Ending its session rolls back its work. To do so, run " + SIGNAL
                + ":\nSELECT pg_terminate_backend(" + pid + ") FROM pg_stat_activity WHERE pid = " + pid
                + " AND backend_xid = " + literal(xid) + ";";
    }

    public String rollBackPrepared(String name) {
        return evidence
                + " A rollback discards its changes, even if other participants have committed. To do so, run in its database as its user:\nROLLBACK PREPARED "
                + literal(name) + ";";
    }

    public String endBlockedSender(int pid) {
        return evidence
                + " PostgreSQL then invalidates the slot. If the process has not exited within a minute, end it "
                + SIGNAL + ":\nSELECT pg_terminate_backend(" + pid + ");";
    }

    /** Invalidates the slots that exceed {@code max_slot_wal_keep_size}. */
    public String checkpoint(int majorVersion) {
        return evidence
                + " The next automatic checkpoint invalidates the slots beyond the limit, and frees their WAL. Only a superuser"
                + (majorVersion < PG_CHECKPOINT_SINCE ? "" : " or a member of pg_checkpoint")
                + " can start one sooner:\nCHECKPOINT;";
    }

    public String deleteOffset(String connector) {
        return evidence + " Without an offset it resumes at the slot's position, which can duplicate events. Run "
                + CommandHints.deleteOffset(connector) + ", then outboxctl resume.";
    }

    /** A string literal on one line, so that a user's name for an object can pass neither for a statement nor for a chat's markup. */
    public static String literal(String text) {
        String quoted = "'" + text.replace("'", "''") + "'";
        if (!NEEDS_ESCAPES.matcher(text).find()) {
            return quoted;
        }
        return quoted.codePoints()
                .mapToObj(point -> point < ' ' || point > '~' || "\\<@]&".indexOf(point) >= 0
                        ? (Character.isBmpCodePoint(point) ? "\\%04X" : "\\+%06X").formatted(point)
                        : Character.toString(point))
                .collect(Collectors.joining("", "U&", ""));
    }

    private static String drop(String slot) {
        return "SELECT pg_drop_replication_slot(" + literal(slot) + ");";
    }

    /** A walsender whose socket is full exits only at the second signal. */
    private static String endReader(String slot) {
        return "SELECT pg_terminate_backend(active_pid, 5000) OR pg_terminate_backend(active_pid, 5000) FROM pg_replication_slots WHERE slot_name = "
                + literal(slot) + ";";
    }
}
