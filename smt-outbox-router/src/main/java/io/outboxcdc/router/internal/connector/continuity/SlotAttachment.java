package io.outboxcdc.router.internal.connector.continuity;

import io.outboxcdc.router.internal.connector.continuity.ServerSnapshot.Slot;
import io.outboxcdc.router.internal.connector.offset.QuietRange;
import io.outboxcdc.sql.internal.task.StalledReader;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.function.Supplier;

/** Establishes that each connection of Debezium's reader leads to the server and slot that the start check examined. Thread-safe. */
public final class SlotAttachment {

    enum State {
        CONNECTING,
        ATTACHED,
        ELSEWHERE
    }

    /** The slot, as a new session finds it. */
    public enum Condition {
        ACTIVE,
        /** The slot is active, and the next checkpoint will wait for its WAL sender to exit. */
        OVER_LIMIT,
        INACTIVE,
        /** The slot is missing, or this is another server or a later run of it. */
        GONE
    }

    private static final String OVER_LIMIT =
            "SELECT FROM pg_replication_slots WHERE slot_name = ? AND wal_status IN ('unreserved', 'lost')";

    private static final String RELEASE_REQUEST =
            "SELECT FROM pg_stat_activity WHERE application_name = left(?, 63) AND datname = current_database()";

    private final StreamSettings settings;
    private final ServerSnapshot server;
    private final Optional<EarlierRows> earlierRows;
    private volatile State state = State.CONNECTING;
    private volatile Supplier<QuietRange> quiet = () -> QuietRange.NONE;
    private volatile long restart;

    SlotAttachment(StartCheck check) {
        this.settings = check.settings();
        this.server = check.server();
        this.earlierRows = check.earlierRows();
    }

    public String name() {
        return settings.slot();
    }

    /** To be called when Debezium has created the slot. Throws if the slot skips events, and must be dropped. */
    public void created(Optional<String> exportedSnapshot) throws SQLException {
        if (earlierRows.isPresent()) {
            earlierRows.get().requireNoneBefore(exportedSnapshot);
        }
    }

    /** To be called when the stream has started, before it is read. {@code reported} is its latest quiet range. */
    public void attached(Supplier<QuietRange> reported) throws SQLException {
        try (Session session = Session.plain(settings)) {
            Optional<Slot> slot = sample(session);
            boolean here = slot.isPresent()
                    && (slot.get().active() || new ServerReader(session).hasWalSenderSince(server.nowMicros()));
            quiet = reported;
            state = here ? State.ATTACHED : State.ELSEWHERE;
        }
    }

    /**
     * Returns the slot's position, as a new replication connection sees it.
     *
     * @throws SQLException unless the server has run all along, and the slot still holds everything after {@code received}
     */
    public long resumePosition(Connection replication, long received) throws SQLException {
        Session session = new Session(replication);
        new ServerReader(session).releasedSlot(name());
        return sample(session)
                .filter(slot -> !server.startedAt().isEmpty() && !slot.lost() && slot.confirmed() <= received)
                .orElseThrow(this::changed)
                .confirmed();
    }

    /** Repeats the check once the stream holds the slot. Debezium replaces a connection that fails while it starts a stream. */
    public void requireResumed(Connection replication, long received) throws SQLException {
        try (Session session = Session.plain(settings)) {
            if (replication.isClosed()
                    || sample(session)
                            .filter(slot -> slot.confirmed() <= received)
                            .isEmpty()) {
                throw changed();
            }
        }
    }

    /** Opens a short session for {@link #condition}. */
    public Session visit() throws SQLException {
        return Session.background(settings, Session.NAME);
    }

    /** Also refreshes the slot's {@code restart_lsn}. */
    public Condition condition(Session session) throws SQLException {
        Optional<Slot> slot = sample(session);
        if (slot.isEmpty()) {
            return Condition.GONE;
        }
        if (!slot.get().active()) {
            return Condition.INACTIVE;
        }
        return session.ifAllowed(OVER_LIMIT, row -> true, name()).isPresent() ? Condition.OVER_LIMIT : Condition.ACTIVE;
    }

    /** Whether the monitor is waiting to drop the slot, whose WAL is about to fill the disk. */
    public boolean isReleaseRequested(Session session) throws SQLException {
        return session.ifAllowed(RELEASE_REQUEST, row -> true, StalledReader.RELEASE_PREFIX + name())
                .isPresent();
    }

    /** Opens the session of a {@link StalledReader}. */
    public Session announceStall() throws SQLException {
        return Session.background(settings, StalledReader.PREFIX + name());
    }

    State state() {
        return state;
    }

    QuietRange quiet() {
        return quiet.get();
    }

    long restart() {
        return restart;
    }

    /** Empty if the slot is missing, or this is another server or a later run of it. */
    Optional<Slot> sample(Session session) throws SQLException {
        ServerReader reader = new ServerReader(session);
        Optional<Slot> slot = reader.startedAt().equals(server.startedAt()) ? reader.slot(name()) : Optional.empty();
        slot.filter(found -> !found.lost()).ifPresent(found -> restart = found.restart());
        return slot;
    }

    private SQLException changed() {
        return new SQLException(
                "The server or slot " + name() + " may have changed while the task was disconnected.", "08006");
    }
}
