package io.outboxcdc.router.internal.hold;

import io.outboxcdc.router.internal.continuity.Session;
import io.outboxcdc.router.internal.continuity.StreamSettings;
import io.outboxcdc.router.internal.decode.OutboxEvent;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.errors.ConnectException;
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
    private boolean failing;
    private boolean warned;
    private long triedNanos;

    KeptRows(StreamSettings settings, HoldOptions options) {
        this.settings = settings;
        this.options = options;
    }

    /** If the row is the event's only whole copy, returns only once it is kept. */
    void keep(OutboxEvent event, boolean onlyCopy) {
        if (event.isMessage()) {
            return;
        }
        pendingByTable
                .computeIfAbsent(event.source().tableOrUnknown(), table -> new ArrayList<>())
                .add(Aggregate.text(event.id()));
        long start = System.nanoTime();
        if (onlyCopy || (!failing && commits++ < COMMITS_PER_BATCH)) {
            flush();
        }
        while (onlyCopy && failing) {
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
            letterLimit = options.letterLimit();
            limitPending = letterLimit < USUAL_LETTER_LIMIT;
        }
        if ((limitPending || !pendingByTable.isEmpty()) && (!failing || System.nanoTime() - triedNanos > RETRY_NANOS)) {
            flush();
        } else if (session != null && System.nanoTime() - triedNanos > IDLE_NANOS) {
            close();
        }
    }

    void close() {
        if (!failing && !pendingByTable.isEmpty()) {
            flush();
        }
        Utils.closeQuietly(session, "connection for kept rows");
        session = null;
    }

    private void flush() {
        try {
            Session connected = connected();
            for (Map.Entry<String, List<String>> pending : pendingByTable.entrySet()) {
                write(connected, pending.getKey(), pending.getValue());
            }
            if (limitPending) {
                for (OutboxObjects outbox : outboxes) {
                    connected.ifAllowed(
                            "SELECT " + outbox.related("letter_limit") + "(?::int)", row -> true, letterLimit);
                }
            }
            limitPending = false;
            pendingByTable.clear();
            failing = false;
        } catch (SQLException e) {
            failing = true;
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
