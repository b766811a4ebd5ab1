package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.router.internal.connector.continuity.ContinuityGuard;
import io.outboxcdc.router.internal.connector.continuity.Session;
import io.outboxcdc.router.internal.connector.continuity.StreamSettings;
import io.outboxcdc.router.internal.connector.delivery.StreamErrors;
import io.outboxcdc.router.internal.connector.routers.HoldOptions;
import io.outboxcdc.router.internal.smt.config.Settings;
import io.outboxcdc.router.internal.smt.decode.SourceCatalog;
import io.outboxcdc.router.internal.smt.route.Router;
import io.outboxcdc.router.internal.smt.route.Verdict;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.HoldPosition;
import io.outboxcdc.sql.internal.task.ShardNames;
import io.outboxcdc.sql.internal.task.ShellCommand;
import io.outboxcdc.sql.internal.task.TaskCode;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.RowSecurity;
import io.outboxcdc.sql.internal.task.store.StoredTable;
import io.outboxcdc.sql.internal.task.store.SupportingTable;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.source.SourceRecord;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.HELD;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.HOLD_DECISION;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.HOLD_READER;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.HOLD_SCHEMA;

/** A task's holds across Debezium's reconnects; inert if it does not hold. Only {@link #committed} is thread-safe. */
public final class TaskHolds {

    /** Reads the next batch from the replication stream. */
    @FunctionalInterface
    public interface Source {
        List<SourceRecord> read() throws InterruptedException;
    }

    private enum HoldMode {
        /** The task neither holds nor has held. */
        OFF,
        /** It does not hold, but an earlier task may have, so the tables must be aligned, and turn out empty. */
        FORMERLY_ON,
        ON;

        static HoldMode of(HoldOptions options, Optional<InstalledHolds> installed, boolean offsetHasStep) {
            boolean canHold = options.router().isPresent();
            if (installed.isEmpty()) {
                return OFF;
            }
            InstalledHolds tables = installed.get();
            if (canHold && (options.option().isPresent() || tables.writable() || tables.mayHaveEvents())) {
                return ON;
            }
            return tables.mayHaveEvents() || (tables.writable() && offsetHasStep) ? FORMERLY_ON : OFF;
        }
    }

    /**
     * The hold tables, as a starting task finds them.
     *
     * @param writable false on a standby, and if the connector's role lacks a privilege or cannot see every row
     * @param mayHaveEvents whether the pipeline has left rows in them, or has written some that this role or server cannot show
     */
    private record InstalledHolds(StoredTable tables, boolean writable, boolean mayHaveEvents) {

        private static final String RELAY_SLOT = "";

        private static final Map<SupportingTable, List<String>> NEEDED = Map.of(
                HELD, List.of("INSERT", "UPDATE", "DELETE"),
                HOLD_READER, List.of("SELECT", "INSERT", "UPDATE"),
                HOLD_SCHEMA, List.of("SELECT", "INSERT"),
                HOLD_DECISION, List.of("SELECT"));

        /** {@code writes} is the {@link HoldPosition#version} of the stored offset, or 0. */
        static Optional<InstalledHolds> find(StreamSettings settings, long writes) throws SQLException {
            try (Session session = Session.plain(settings)) {
                StoredTable tables = OutboxObjects.withHolds(session, settings).stream()
                        .findFirst()
                        .orElse(null);
                if (tables == null) {
                    return Optional.empty();
                }
                String rows = "SELECT FROM " + tables.sql() + " WHERE ";
                if (session.exists(rows + "slot_name = ?", RELAY_SLOT)) {
                    throw new ConnectException(
                            TaskCode.HOLDS_REMAIN.message(
                                    "The polling relay holds aggregates of this outbox. Run it until they are released, then restart the task."));
                }
                boolean permitted = isPermitted(session, tables);
                boolean standby = session.one("SELECT pg_is_in_recovery()", row -> row.getBoolean(1));
                String written =
                        "SELECT FROM " + tables.home().sql(HOLD_READER) + " WHERE slot_name = ? AND version >= ?";
                boolean showsAll = writes == 0 || (permitted && session.exists(written, settings.slot(), writes));
                boolean hasRows = session.exists(rows + "starts_with(slot_name, ?)", ShardNames.base(settings.slot()));
                return Optional.of(new InstalledHolds(tables, permitted && !standby, hasRows || !showsAll));
            }
        }

        private static boolean isPermitted(Session session, StoredTable tables) throws SQLException {
            try {
                RowSecurity.requireAllRows(session.jdbc(), tables.outbox(), RowSecurity.Tables.FOR_HOLDS);
            } catch (RowSecurity.HiddenRowsException e) {
                return false;
            }
            OutboxStore store = OutboxStore.open(session.jdbc(), tables.outbox());
            return NEEDED.entrySet().stream()
                    .allMatch(
                            needed -> store.table(needed.getKey()).privileges().containsAll(needed.getValue()));
        }
    }

    private volatile Optional<HoldingStream> stream = Optional.empty();
    private Optional<String> lacked = Optional.of("a snapshot.mode that streams");

    /**
     * Aligns the stored holds with the position at which a stream is about to start.
     *
     * @param exactlyOnce whether the stored offset is known to cover every record that was sent
     * @return false if the offset is {@linkplain HoldStartup#align stale}. Nothing has changed then
     */
    public boolean start(
            StreamSettings settings,
            HoldOptions options,
            SourceCatalog catalog,
            ContinuityGuard.Start start,
            boolean exactlyOnce)
            throws SQLException {
        Optional<HoldPosition> offset = HoldPosition.of(start.stored());
        long writes = offset.map(HoldPosition::version).orElse(0L);
        Optional<InstalledHolds> installed = InstalledHolds.find(settings, writes);
        if (installed.isEmpty()) {
            requireOptional(settings, options, writes);
        }
        HoldMode mode = HoldMode.of(options, installed, offset.isPresent());
        lacked = mode == HoldMode.ON ? Optional.empty() : Optional.of(needs(settings, options, installed));
        if (mode == HoldMode.OFF) {
            stream = Optional.empty();
            return true;
        }

        Optional<HoldPosition> sent = exactlyOnce ? Optional.empty() : stream.map(HoldingStream::sentPosition);
        boolean snapshot = start.stored().isEmpty()
                ? settings.options().takesSnapshot()
                : new ConnectorOffset(start.stored()).isOfUnfinishedSnapshot();
        // Closing only disconnects. The session reconnects when the stream needs it.
        try (HoldSession session =
                new HoldSession(settings, installed.orElseThrow().tables())) {
            Optional<HoldStartup.Result> aligned = session.transaction(
                    () -> new HoldStartup(session, settings).align(start, sent, snapshot && !exactlyOnce));
            if (aligned.isEmpty()) {
                return false;
            }
            if (mode == HoldMode.ON) {
                Settings router = options.router().orElseThrow();
                stream = Optional.of(new HoldingStream(
                        router, options.routerInput().orElseThrow(), catalog, session, aligned.get()));
            } else {
                requireNoneHeld(settings, aligned.get().held().size());
                stream = Optional.empty();
            }
            return true;
        }
    }

    /** The default continues without the tables only if no event can be waiting in them. */
    private static void requireOptional(StreamSettings settings, HoldOptions options, long writes) {
        if (options.option().isPresent() || (writes > 0 && options.unsetOption().isPresent())) {
            throw new ConnectException(TaskCode.HOLD_TABLES_MISSING.message(
                    "The task cannot find the table <outbox>_held of sql/55_holds.sql, which table.include.list must"
                            + " not match. Run: " + install(settings)));
        }
    }

    private static void requireNoneHeld(StreamSettings settings, int held) {
        if (held > 0) {
            throw new ConnectException(
                    TaskCode.HOLDS_REMAIN.message(
                            "Slot " + settings.slot() + " holds the events of " + held
                                    + " aggregates. Set the router's on.invalid.event to hold until their dead letters are resolved."));
        }
    }

    private static String needs(StreamSettings settings, HoldOptions options, Optional<InstalledHolds> installed) {
        List<String> needs = new ArrayList<>(options.needsOfDefault());
        if (installed.filter(InstalledHolds::writable).isEmpty()) {
            needs.add("a primary server, with the tables and grants of: " + install(settings));
        }
        return String.join("; and ", needs);
    }

    private static String install(StreamSettings settings) {
        return ShellCommand.outboxctl("holds install", settings.connector())
                .with("--login", settings.jdbc().getUser())
                .text();
    }

    /** What the task would need to hold an aggregate; empty if it holds. */
    public Optional<String> lacked() {
        return lacked;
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

    /** Whether the record must be dropped, because a later poll returns it. */
    public boolean withholds(ConnectRecord<?> record) {
        return stream.isPresent() && stream.get().batch().withholds(record);
    }

    Optional<HoldingStream> stream() {
        return stream;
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
