package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.router.internal.connector.continuity.ContinuityGuard;
import io.outboxcdc.router.internal.connector.continuity.Session;
import io.outboxcdc.router.internal.connector.continuity.StreamSettings;
import io.outboxcdc.router.internal.connector.delivery.StreamErrors;
import io.outboxcdc.router.internal.smt.config.Settings;
import io.outboxcdc.router.internal.smt.decode.SourceCatalog;
import io.outboxcdc.router.internal.smt.route.Router;
import io.outboxcdc.router.internal.smt.route.Verdict;
import io.outboxcdc.sql.internal.task.HoldPosition;
import io.outboxcdc.sql.internal.task.RowSecurity;
import io.outboxcdc.sql.internal.task.ShardNames;
import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.source.SourceRecord;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A task's holds across Debezium's reconnects; inert unless {@code on.invalid.event=hold}. Only {@link #committed} is thread-safe. */
public final class TaskHolds {

    /** Reads the next batch from the replication stream. */
    @FunctionalInterface
    public interface Source {
        List<SourceRecord> read() throws InterruptedException;
    }

    private static final String RELAY_SLOT = "";

    private volatile Optional<HoldingStream> stream = Optional.empty();

    /**
     * Aligns the stored holds with the position at which a stream is about to start.
     *
     * @param exactlyOnce whether the stored offset is known to cover every record that was sent
     */
    public void start(
            StreamSettings settings,
            HoldOptions options,
            SourceCatalog catalog,
            ContinuityGuard.Start start,
            boolean exactlyOnce)
            throws SQLException {
        Optional<Settings> router = options.router();
        Optional<HoldPosition> sent = exactlyOnce ? Optional.empty() : stream.map(HoldingStream::sentPosition);
        boolean inUse = router.isPresent() || HoldPosition.of(start.stored()).isPresent();
        Optional<OutboxObjects> tables = findTables(settings, inUse);
        if (tables.isEmpty() && router.isPresent()) {
            throw new ConnectException(TaskCode.HOLD_TABLES_MISSING.message(
                    "on.invalid.event=hold needs the table <outbox>_held. Apply sql/55_holds.sql."
                            + " The connector's role needs its grants, the outbox's owner must be a member of its owner,"
                            + " and table.include.list must not match it."));
        }
        if (tables.isEmpty()) {
            stream = Optional.empty();
            return;
        }
        // Closing only disconnects. The session reconnects when the stream needs it.
        try (HoldSession session = new HoldSession(settings, tables.get())) {
            HoldStartup.Result aligned =
                    session.transaction(() -> new HoldStartup(session, settings).align(start, sent));
            int held = aligned.held().size();
            if (router.isEmpty() && held > 0) {
                throw holdsRemain(
                        "Slot " + settings.slot() + " holds the events of " + held
                                + " aggregates. Set the router's on.invalid.event back to hold until their dead letters are resolved.");
            }
            stream = router.map(holding -> new HoldingStream(holding, catalog, session, aligned));
        }
    }

    /** Finds the hold tables, if the settings or the offset use them, or if the pipeline has left rows in them. */
    private static Optional<OutboxObjects> findTables(StreamSettings settings, boolean inUse) throws SQLException {
        try (Session session = Session.plain(settings)) {
            Optional<OutboxObjects> tables =
                    OutboxObjects.withHolds(session, settings).stream().findFirst();
            if (tables.isEmpty()) {
                return tables;
            }
            String rows = "SELECT FROM " + tables.get().related("held") + " WHERE ";
            if (exists(session, rows + "slot_name = ?", RELAY_SLOT)) {
                throw holdsRemain(
                        "The polling relay holds aggregates of this outbox. Run it until they are released, then restart the task.");
            }
            String pipeline = ShardNames.base(settings.slot());
            return inUse || exists(session, rows + "starts_with(slot_name, ?)", pipeline) ? tables : Optional.empty();
        }
    }

    private static boolean exists(Session session, String query, String slot) throws SQLException {
        return !session.list(query + " LIMIT 1", row -> true, slot).isEmpty();
    }

    private static ConnectException holdsRemain(String message) {
        return new ConnectException(TaskCode.HOLDS_REMAIN.message(message));
    }

    public List<SourceRecord> poll(Source source) throws SQLException, InterruptedException {
        return stream.isPresent() ? stream.get().poll(source) : source.read();
    }

    public boolean isActive() {
        return stream.isPresent();
    }

    /** Requires {@link #isActive}. */
    public Verdict decide(ConnectRecord<?> change, Router router) {
        return stream.orElseThrow().batch().decide(change, router);
    }

    /** Holds a dead letter's aggregate, and returns whether the dead letter may be sent now. */
    public boolean admit(ConnectRecord<?> record, Verdict.DeadLetter letter) {
        return stream.isEmpty() || stream.get().admit(record, letter);
    }

    public boolean isReleasing() {
        return stream.isPresent() && stream.get().batch().isReleasedPage();
    }

    public void committed(Map<String, ?> offset) {
        stream.ifPresent(holding -> HoldPosition.of(offset).ifPresent(holding::committed));
    }

    public void stop() {
        stream.ifPresent(HoldingStream::close);
    }

    /** An outage restarts the stream, and an I/O error (class 58) may be transient too. Others would recur at the same event. */
    public static RuntimeException failure(SQLException cause) {
        if (StreamErrors.isOutage(cause)) {
            return new RetriableException("Cannot update the held events.", cause);
        }
        if (cause instanceof RowSecurity.HiddenRowsException) {
            return new ConnectException(
                    TaskCode.HOLD_TABLES_UNUSABLE.message(cause.getMessage() + ". Then restart the task."));
        }
        String error = StreamErrors.describe(cause);
        return new ConnectException(
                cause.getSQLState().startsWith("58")
                        ? TaskCode.STREAM_FAILED.message("Cannot update the held events: " + error + ".")
                        : TaskCode.HOLD_TABLES_UNUSABLE.message(
                                error + ". Apply sql/55_holds.sql again, and restart the task."));
    }
}
