package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.router.internal.connector.continuity.Session;
import io.outboxcdc.router.internal.connector.continuity.StreamSettings;
import io.outboxcdc.router.internal.connector.delivery.DisabledSafeguards;
import io.outboxcdc.router.internal.connector.delivery.StreamErrors;
import io.outboxcdc.router.internal.smt.decode.OutboxEvent;
import io.outboxcdc.router.internal.smt.route.RowProtection;
import io.outboxcdc.router.internal.smt.route.Verdict;
import io.outboxcdc.sql.internal.task.Safeguard;
import io.outboxcdc.sql.internal.task.store.StoredTable;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.errors.RetriableException;
import org.jspecify.annotations.Nullable;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;

/**
 * Protects the outbox rows of dead letters from retention, by recording them in the database as <em>kept rows</em>. It releases a
 * kept row if its event is published after all, and tells retention the size above which dead letters omit columns.
 *
 * <p>{@link #keep} is called before a dead letter is sent. With Kafka transactions, {@link #keepAtKafkaCommit} can replace it.
 * {@link #beforePoll} retries failed writes. Not thread-safe: the task's thread calls it, or the caller locks.
 */
public final class KeptRowWriter implements AutoCloseable {

    /** Further rows of a poll share one database commit before the next poll. */
    private static final int MAX_FLUSHES_PER_POLL = 50;

    private static final long RETRY_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long IDLE_NANOS = Duration.ofSeconds(10).toNanos();
    private static final String LOCK_NOT_AVAILABLE = "55P03";

    /** The SQL scripts assume this size limit, and a report can only lower it. */
    private static final int ASSUMED_LETTER_LIMIT = 1_000_000;

    private record Row(String table, String id) {}

    private final StreamSettings settings;
    private final IntSupplier currentLetterLimit;
    private final DatabaseRetry retry;
    private final DisabledSafeguards disabled;
    private final RowReleases releases;
    private final List<Row> awaitingKafkaCommit = new ArrayList<>();
    private final List<Row> queue = new ArrayList<>();
    private int letterLimit; // 0 until it is read
    private boolean limitUnreported;
    private int flushesSincePoll;
    private long lastFlushNanos;
    private boolean lastWriteFailed;
    private @Nullable Session session; // opened on demand
    private List<StoredTable> outboxes = List.of(); // read whenever the session opens

    public KeptRowWriter(
            StreamSettings settings, IntSupplier currentLetterLimit, DatabaseRetry retry, DisabledSafeguards disabled) {
        this.settings = settings;
        this.currentLetterLimit = currentLetterLimit;
        this.retry = retry;
        this.disabled = disabled;
        this.releases = new RowReleases(settings.slot());
    }

    /** Loads the kept rows to watch for a release, and checks the privileges. */
    public void start() throws SQLException {
        disabled.remove(Safeguard.KEPT_ROWS);
        try (Session probe = Session.plain(settings)) {
            // The start does not wait for a lock of maintenance. Rows that it did not load merely stay protected.
            probe.execute(
                    "SELECT set_config('lock_timeout', '100ms', false), set_config('default_transaction_read_only', 'off', false)");
            for (StoredTable outbox : OutboxObjects.withKeptRows(probe, settings)) {
                releases.load(probe, outbox);
                keepRows(probe, outbox, List.of()); // changes nothing, but reports a missing privilege
            }
        } catch (SQLException e) {
            if (!LOCK_NOT_AVAILABLE.equals(e.getSQLState())) {
                throw e;
            }
        }
    }

    /** Protects the row of an incomplete dead letter, if it exists. Blocks until the database has committed or refused that. */
    public RowProtection keepOnlyCopy(Verdict.DeadLetter letter) {
        OnlyCopy row = new OnlyCopy(letter, disabled);
        return retry.call("protect the row of an incomplete dead letter from retention", () -> {
            try {
                return row.keep(connected(), outboxesOf(letter.event().source().tableOrUnknown()));
            } catch (SQLException e) {
                disconnect();
                throw e;
            } finally {
                lastFlushNanos = System.nanoTime();
            }
        });
    }

    /** Protects a dead letter's row. After a transient error, {@link #beforePoll} does so later. */
    public void keep(Verdict.DeadLetter letter) {
        addRow(letter, queue);
        if (!lastWriteFailed && flushesSincePoll++ < MAX_FLUSHES_PER_POLL) {
            flushUnlessFailing();
        }
    }

    /** As {@link #keep}, for a caller that never calls {@link #beforePoll}. */
    public void keepAndWait(Verdict.DeadLetter letter) {
        addRow(letter, queue);
        if (!queue.isEmpty()) {
            retry.call("protect the row of a dead letter from retention", () -> {
                flush();
                return true;
            });
        }
    }

    /** Defers a row until {@link #beforeKafkaCommit}, so that an aborted transaction keeps no row. */
    public void keepAtKafkaCommit(Verdict.DeadLetter letter) {
        addRow(letter, awaitingKafkaCommit);
    }

    /** Notes an event of the open Kafka transaction. If its row is kept, a poll after the commit releases it. */
    public void published(OutboxEvent event) {
        releases.published(event);
    }

    public void beforeKafkaCommit() {
        releases.beforeCommit();
        queue.addAll(awaitingKafkaCommit);
        awaitingKafkaCommit.clear();
        flushUnlessFailing();
    }

    /** Writes whatever is outstanding, or closes an idle connection. */
    public void beforePoll() {
        flushesSincePoll = 0;
        if (letterLimit == 0) {
            readLimit();
        }
        long sinceFlush = System.nanoTime() - lastFlushNanos;
        boolean outstanding = limitUnreported || !queue.isEmpty() || releases.arePending();
        boolean backingOff = lastWriteFailed && sinceFlush <= RETRY_NANOS;
        if (outstanding && !backingOff) {
            try {
                flush();
                if (releases.arePending()) {
                    releases.write(connected());
                }
            } catch (SQLException e) {
                lastWriteFailed = true;
                disconnect();
            }
        } else if (sinceFlush > IDLE_NANOS) {
            disconnect();
        }
    }

    /** Reports the size limit at once, for a caller that never calls {@link #beforePoll}. */
    public void reportLimit() {
        readLimit();
        try {
            if (limitUnreported) {
                flush();
            }
        } catch (SQLException e) {
            // The cause makes Debezium reconnect.
            throw new RetriableException("Cannot report the size limit of dead letters to retention.", e);
        }
    }

    /** Disconnects. Rows that it cannot write stay unprotected, but no dead letter that was sent depends on them. */
    @Override
    public void close() {
        flushUnlessFailing();
        disconnect();
    }

    private void addRow(Verdict.DeadLetter letter, List<Row> rows) {
        if (letter.event().isMessage()) {
            return; // A table-free event has no row.
        }
        String table = letter.event().source().tableOrUnknown();
        String id = Aggregate.text(letter.event().id());
        releases.kept(table, id);
        rows.add(new Row(table, id));
    }

    private void readLimit() {
        letterLimit = currentLetterLimit.getAsInt();
        limitUnreported = letterLimit < ASSUMED_LETTER_LIMIT;
    }

    /** After a failure only {@link #beforePoll} retries, so that an outage does not delay every dead letter. */
    private void flushUnlessFailing() {
        try {
            if (!lastWriteFailed && !queue.isEmpty()) {
                flush();
            }
        } catch (SQLException e) {
            // The rows stay in the queue.
        }
    }

    /** Writes the queue and an unreported limit. After a transient error both remain; a permanent refusal drops them. */
    private void flush() throws SQLException {
        try {
            write(connected());
            queue.clear();
            limitUnreported = false;
            lastWriteFailed = false;
        } catch (SQLException e) {
            lastWriteFailed = true;
            disconnect();
            throw e;
        } finally {
            lastFlushNanos = System.nanoTime();
        }
    }

    private void write(Session connected) throws SQLException {
        Map<String, List<Row>> byTable = queue.stream().collect(Collectors.groupingBy(Row::table));
        for (Map.Entry<String, List<Row>> table : byTable.entrySet()) {
            for (StoredTable outbox : outboxesOf(table.getKey())) {
                keepRows(connected, outbox, table.getValue());
            }
        }
        if (limitUnreported) {
            for (StoredTable outbox : outboxes) {
                connected.ifAllowed("SELECT " + outbox.related("letter_limit") + "(?::int)", row -> true, letterLimit);
            }
        }
    }

    /** A change can name a partition instead of its outbox. The row is then protected in every outbox. */
    private List<StoredTable> outboxesOf(String table) {
        List<StoredTable> named = outboxes.stream()
                .filter(found -> found.outbox().toString().equals(table))
                .toList();
        return named.isEmpty() ? outboxes : named;
    }

    /** Throws transient errors, such as a deadlock. A permanent refusal is only reported, because no event depends on it. */
    private void keepRows(Session connected, StoredTable outbox, List<Row> rows) throws SQLException {
        Object ids = rows.stream().map(Row::id).toArray(String[]::new);
        try {
            connected.execute("SELECT " + outbox.related("keep_rows") + "(?::text[])", ids);
        } catch (SQLException e) {
            if (DatabaseRetry.isTransient(e)) {
                throw e;
            }
            disabled.add(Safeguard.KEPT_ROWS, StreamErrors.describe(e));
        }
    }

    /** Opens the session, and finds the outboxes that have our SQL scripts. Any other outbox is ignored. */
    private Session connected() throws SQLException {
        if (session == null) {
            session = Session.plain(settings);
            // Delivery must not wait for a synchronous standby, or for writers made read-only before an upgrade.
            session.execute(
                    "SELECT set_config('synchronous_commit', 'local', false), set_config('lock_timeout', '0', false),"
                            + " set_config('default_transaction_read_only', 'off', false), set_config('outbox_script.slot', ?, false)",
                    settings.slot());
            outboxes = OutboxObjects.withKeptRows(session, settings);
        }
        return session;
    }

    private void disconnect() {
        Utils.closeQuietly(session, "connection for kept rows");
        session = null;
    }
}
