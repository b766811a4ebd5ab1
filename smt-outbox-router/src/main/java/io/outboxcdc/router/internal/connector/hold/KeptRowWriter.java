package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.router.internal.connector.continuity.Session;
import io.outboxcdc.router.internal.connector.continuity.StreamSettings;
import io.outboxcdc.router.internal.connector.delivery.DisabledSafeguards;
import io.outboxcdc.router.internal.connector.delivery.StreamErrors;
import io.outboxcdc.router.internal.smt.decode.OutboxEvent;
import io.outboxcdc.router.internal.smt.model.DeadLetterReason;
import io.outboxcdc.router.internal.smt.route.Verdict;
import io.outboxcdc.sql.internal.task.Safeguard;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.errors.RetriableException;
import org.jspecify.annotations.Nullable;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;

/** Tells retention which rows dead letters need, before the slot can pass them. Does nothing for an outbox without our scripts. */
public final class KeptRowWriter {

    /**
     * How many dead letters of a batch are recorded one by one. Further ones that omit no column share one commit before the next
     * poll.
     */
    private static final int COMMITS_PER_BATCH = 50;

    private static final long RETRY_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long IDLE_NANOS = Duration.ofSeconds(10).toNanos();

    /** The size limit for dead letters that the SQL scripts assume until a task reports another. */
    private static final int USUAL_LETTER_LIMIT = 1_000_000;

    private static final String LOCK_NOT_AVAILABLE = "55P03";

    private final StreamSettings settings;
    private final IntSupplier currentLetterLimit;
    private final DatabaseRetry retry;
    private final DisabledSafeguards disabled;
    private final RowReleases releases;
    private int letterLimit;
    private boolean limitPending;
    private final Map<String, List<String>> pendingByTable = new HashMap<>();
    private final Map<String, List<String>> uncommittedByTable = new HashMap<>();
    private @Nullable Session session;
    private List<OutboxObjects> outboxes = List.of();
    private int commits;
    private boolean replicate;
    private @Nullable SQLException failure;

    private long triedNanos;

    public KeptRowWriter(
            StreamSettings settings, IntSupplier currentLetterLimit, DatabaseRetry retry, DisabledSafeguards disabled) {
        this.retry = retry;
        this.disabled = disabled;
        this.settings = settings;
        this.currentLetterLimit = currentLetterLimit;
        this.releases = new RowReleases(settings.slot());
    }

    public static boolean isOnlyCopy(Verdict.DeadLetter letter, boolean complete) {
        return !complete || letter.reason() == DeadLetterReason.COLUMN_UNDECODABLE;
    }

    /**
     * Protects a dead letter's row from retention. If the row is the event's only complete copy, it returns only after that has
     * committed.
     */
    public void keep(Verdict.DeadLetter letter, boolean complete) {
        if (!add(letter.event(), pendingByTable)) {
            return;
        }
        // Wait for replication. If a failover lost this entry, retention's rule for large rows would not protect a row
        // with an undecodable column.
        replicate |= letter.reason() == DeadLetterReason.COLUMN_UNDECODABLE;
        if (isOnlyCopy(letter, complete)) {
            retry.call("protect the row of an incomplete dead letter from retention", this::flushOrThrow);
        } else if (failure == null && commits++ < COMMITS_PER_BATCH) {
            flush();
        }
    }

    /**
     * Defers the entry for a complete dead letter until its Kafka transaction commits, so that an abort leaves no entry without a
     * dead letter.
     */
    public void keepAtCommit(Verdict.DeadLetter letter) {
        add(letter.event(), uncommittedByTable);
    }

    public void published(OutboxEvent event) {
        releases.published(event);
    }

    public void beforeCommit() {
        releases.beforeCommit();
        uncommittedByTable.forEach((table, ids) -> pendingByTable
                .computeIfAbsent(table, first -> new ArrayList<>())
                .addAll(ids));
        uncommittedByTable.clear();
        if (failure == null && !pendingByTable.isEmpty()) {
            flush();
        }
    }

    private boolean add(OutboxEvent event, Map<String, List<String>> idsByTable) {
        if (event.isMessage()) {
            return false;
        }
        String table = event.source().tableOrUnknown();
        String id = Aggregate.text(event.id());
        releases.kept(table, id);
        return idsByTable.computeIfAbsent(table, first -> new ArrayList<>()).add(id);
    }

    /**
     * Calls {@code <outbox>_keep_rows} with no ids, so that a missing privilege shows at the start and not at the first dead
     * letter.
     */
    public void checkAccess() throws SQLException {
        disabled.remove(Safeguard.KEPT_ROWS);
        try (Session probe = Session.plain(settings)) {
            // Maintenance may hold a lock, which the start need not wait for.
            probe.execute(
                    "SELECT set_config('lock_timeout', '100ms', false), set_config('default_transaction_read_only', 'off', false)");
            for (OutboxObjects outbox : OutboxObjects.withKeptRows(probe, settings)) {
                releases.load(probe, outbox);
                keepRows(probe, outbox, List.of());
            }
        } catch (SQLException e) {
            if (!LOCK_NOT_AVAILABLE.equals(e.getSQLState())) {
                throw e;
            }
        }
    }

    /**
     * Reports to retention the size above which dead letters omit columns. Throws a retriable error if the database is
     * unavailable.
     */
    public void reportLimit() {
        readLimit();
        if (limitPending) {
            flush();
        }
        if (failure != null) {
            // The cause makes Debezium reconnect.
            throw new RetriableException("Cannot report the size limit of dead letters to retention.", failure);
        }
    }

    private void readLimit() {
        letterLimit = currentLetterLimit.getAsInt();
        limitPending = letterLimit < USUAL_LETTER_LIMIT;
    }

    private boolean flushOrThrow() throws SQLException {
        flush();
        if (failure != null) {
            throw failure;
        }
        return true;
    }

    public void beforePoll() {
        commits = 0;
        if (letterLimit == 0) {
            readLimit();
        }
        if ((limitPending || !pendingByTable.isEmpty() || releases.arePending())
                && (failure == null || System.nanoTime() - triedNanos > RETRY_NANOS)) {
            flush();
            release();
        } else if (session != null && System.nanoTime() - triedNanos > IDLE_NANOS) {
            close();
        }
    }

    private void release() {
        try {
            if (failure == null && releases.arePending()) {
                releases.write(connected());
            }
        } catch (SQLException e) {
            failure = e;
            close();
        }
    }

    public void close() {
        if (failure == null && !pendingByTable.isEmpty()) {
            flush();
        }
        Utils.closeQuietly(session, "connection for kept rows");
        session = null;
    }

    private void flush() {
        try {
            Session connected = connected();
            if (replicate) {
                connected.execute("SELECT set_config('synchronous_commit', NULL, false)");
            }
            for (Map.Entry<String, List<String>> pending : pendingByTable.entrySet()) {
                write(connected, pending.getKey(), pending.getValue());
            }
            if (limitPending) {
                for (OutboxObjects outbox : outboxes) {
                    connected.ifAllowed(
                            "SELECT " + outbox.related("letter_limit") + "(?::int)", row -> true, letterLimit);
                }
            }
            if (replicate) {
                connected.execute("SELECT set_config('synchronous_commit', 'local', false)");
            }
            replicate = false;
            limitPending = false;
            pendingByTable.clear();
            failure = null;
        } catch (SQLException e) {
            failure = e;
            close();
        }
        triedNanos = System.nanoTime();
    }

    private void write(Session connected, String table, List<String> ids) throws SQLException {
        List<OutboxObjects> named = outboxes.stream()
                .filter(found -> found.outbox().toString().equals(table))
                .toList();
        // A change can name a partition instead of its outbox. The row is then protected in every outbox.
        for (OutboxObjects outbox : named.isEmpty() ? outboxes : named) {
            keepRows(connected, outbox, ids);
        }
    }

    /** Throws transient errors, such as a deadlock. A permanent refusal must not stop delivery. */
    private void keepRows(Session connected, OutboxObjects outbox, List<String> ids) throws SQLException {
        try {
            connected.execute(
                    "SELECT " + outbox.related("keep_rows") + "(?::text[])", (Object) ids.toArray(String[]::new));
        } catch (SQLException e) {
            if (StreamErrors.isOutage(e) && StreamErrors.obstacle(e).isEmpty()) {
                throw e;
            }
            disabled.add(Safeguard.KEPT_ROWS, StreamErrors.describe(e));
        }
    }

    private Session connected() throws SQLException {
        if (session == null) {
            session = Session.plain(settings);
            // Delivery must not wait for a synchronous standby, or for writers that were made read-only before an
            // upgrade.
            session.execute(
                    "SELECT set_config('synchronous_commit', 'local', false), set_config('lock_timeout', '0', false),"
                            + " set_config('default_transaction_read_only', 'off', false), set_config('outbox_script.slot', ?, false)",
                    settings.slot());
            outboxes = OutboxObjects.withKeptRows(session, settings);
        }
        return session;
    }
}
