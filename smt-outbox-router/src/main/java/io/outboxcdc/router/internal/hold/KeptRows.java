package io.outboxcdc.router.internal.hold;

import io.outboxcdc.router.internal.continuity.Session;
import io.outboxcdc.router.internal.continuity.StreamSettings;
import io.outboxcdc.router.internal.decode.OutboxEvent;
import io.outboxcdc.router.internal.model.DeadLetterReason;
import io.outboxcdc.router.internal.route.Verdict;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/** Tells retention which rows dead letters need, before the slot can pass them. Does nothing for an outbox without our scripts. */
final class KeptRows {

    private static final Logger LOG = LoggerFactory.getLogger(KeptRows.class);

    /** Further complete letters of a batch share one commit before the next poll. */
    private static final int COMMITS_PER_BATCH = 50;

    private static final long RETRY_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long IDLE_NANOS = Duration.ofSeconds(10).toNanos();

    /** Below Kafka's transaction timeout, so that the task fails with the cause. */
    private static final long PATIENCE_NANOS = Duration.ofSeconds(50).toNanos();

    /** What the scripts assume until they are told otherwise. */
    private static final int USUAL_LETTER_LIMIT = 1_000_000;

    private final StreamSettings settings;
    private final HoldOptions options;
    private int letterLimit;
    private boolean limitPending;
    private final Map<String, List<String>> pendingByTable = new HashMap<>();
    private @Nullable Session session;
    private List<OutboxObjects> outboxes = List.of();
    private int commits;
    private boolean replicate;
    private @Nullable SQLException failure;
    private boolean warned;
    private long triedNanos;

    KeptRows(StreamSettings settings, HoldOptions options) {
        this.settings = settings;
        this.options = options;
    }

    static boolean isOnlyCopy(Verdict.DeadLetter letter, boolean complete) {
        return !complete || letter.reason() == DeadLetterReason.COLUMN_UNDECODABLE;
    }

    /** If the row is the event's only whole copy, returns only once it is kept. */
    void keep(Verdict.DeadLetter letter, boolean complete) {
        OutboxEvent event = letter.event();
        if (event.isMessage()) {
            return;
        }
        pendingByTable
                .computeIfAbsent(event.source().tableOrUnknown(), table -> new ArrayList<>())
                .add(Aggregate.text(event.id()));
        // Its size would not protect such a row after a failover, so the record must be as durable as the row.
        replicate |= letter.reason() == DeadLetterReason.COLUMN_UNDECODABLE;
        if (isOnlyCopy(letter, complete)) {
            flushOrFail();
        } else if (failure == null && commits++ < COMMITS_PER_BATCH) {
            flush();
        }
    }

    /** Returns once retention knows the size above which letters omit columns. */
    void reportLimit() {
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
        letterLimit = options.letterLimit();
        limitPending = letterLimit < USUAL_LETTER_LIMIT;
    }

    private void flushOrFail() {
        long start = System.nanoTime();
        flush();
        while (failure != null) {
            if (System.nanoTime() - start > PATIENCE_NANOS
                    || Thread.currentThread().isInterrupted()) {
                throw new ConnectException(
                        "ROW_NOT_KEPT: A dead letter omits a column, and PostgreSQL is unavailable to protect its row"
                                + " from retention. Restart the task when the database is back.");
            }
            LockSupport.parkNanos(RETRY_NANOS);
            flush();
        }
    }

    void beforePoll() {
        commits = 0;
        if (letterLimit == 0) {
            readLimit();
        }
        if ((limitPending || !pendingByTable.isEmpty())
                && (failure == null || System.nanoTime() - triedNanos > RETRY_NANOS)) {
            flush();
        } else if (session != null && System.nanoTime() - triedNanos > IDLE_NANOS) {
            close();
        }
    }

    void close() {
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
                connected.one("SELECT set_config('synchronous_commit', NULL, false)", row -> true);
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
                connected.one("SELECT set_config('synchronous_commit', 'local', false)", row -> true);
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
        // A change can name a partition instead.
        for (OutboxObjects outbox : named.isEmpty() ? outboxes : named) {
            Object array = ids.toArray(String[]::new);
            if (connected
                            .ifAllowed("SELECT " + outbox.related("keep_rows") + "(?::text[])", row -> true, array)
                            .isEmpty()
                    && !warned) {
                warned = true;
                LOG.warn(
                        "ROW_NOT_KEPT: The server refuses {}, so the connector cannot protect the rows of dead letters from retention."
                                + " Grant EXECUTE on it to the connector's role.",
                        outbox.related("keep_rows"));
            }
        }
    }

    private Session connected() throws SQLException {
        if (session == null) {
            session = Session.plain(settings);
            // Delivery must not wait for a synchronous standby, or for writers that were made read-only before an
            // upgrade.
            session.one(
                    "SELECT set_config('synchronous_commit', 'local', false), set_config('lock_timeout', '0', false),"
                            + " set_config('default_transaction_read_only', 'off', false)",
                    row -> true);
            outboxes = OutboxObjects.withKeptRows(session, settings);
        }
        return session;
    }
}
