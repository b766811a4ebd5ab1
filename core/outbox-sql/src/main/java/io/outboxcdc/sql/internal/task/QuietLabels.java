package io.outboxcdc.sql.internal.task;

import java.util.List;

/** The offset keys of a task that follows the server's keepalives while the slot has nothing to send. Debezium ignores them. */
public final class QuietLabels {

    /** In every offset of a task that can do so, and therefore needs no {@code heartbeat.action.query}. */
    public static final String SUPPORTED = "outbox_keepalives";

    /** Present if {@code lsn_commit} is a keepalive's position. The slot has no message between this LSN and that one. */
    public static final String SINCE = "outbox_quiet_since";

    /** Whether {@link #SINCE} is the end of a commit or logical message that was read, as opposed to a stream's start. */
    public static final String AFTER_MESSAGE = "outbox_quiet_after_message";

    /** A recent {@code restart_lsn} of the slot. Unlike the confirmed position, it survives a crash. */
    public static final String SLOT_RESTART = "outbox_slot_restart";

    /** The keepalive positions since then that may have been confirmed, as hexadecimal distances. */
    public static final String POSITIONS = "outbox_quiet_positions";

    /** The keys that accompany a keepalive's position. */
    public static final List<String> OF_POSITION = List.of(SINCE, AFTER_MESSAGE, SLOT_RESTART, POSITIONS);

    /** How many batches the stream has yielded, so that each heartbeat changes the offset even if the server writes no WAL. */
    public static final String BATCHES = "outbox_batches";

    private QuietLabels() {}
}
