package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.router.internal.connector.continuity.Session;
import io.outboxcdc.router.internal.connector.continuity.StreamSettings;
import io.outboxcdc.router.internal.connector.delivery.DisabledSafeguards;
import io.outboxcdc.router.internal.smt.decode.OutboxEvent;
import io.outboxcdc.router.internal.smt.model.DeadLetterReason;
import io.outboxcdc.router.internal.smt.route.RowProtection;
import io.outboxcdc.router.internal.smt.route.WholeCopyRule;
import io.outboxcdc.router.internal.smt.topic.TopicCatalog;
import io.outboxcdc.sql.internal.task.Safeguard;
import io.outboxcdc.sql.internal.task.SqlTransactions;
import io.outboxcdc.sql.internal.task.store.StoredTable;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.errors.RetriableException;
import org.jspecify.annotations.Nullable;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Protects the outbox rows of dead letters from retention, by recording them in the database as <em>kept rows</em> before the
 * letters are sent. It releases a kept row if its event is published after all, and tells retention the size above which dead
 * letters omit columns. Not thread-safe: the task's thread calls it, or the caller locks.
 */
public final class KeptRowWriter implements AutoCloseable {

    private static final long RETRY_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long IDLE_NANOS = Duration.ofSeconds(10).toNanos();
    private static final String LOCK_NOT_AVAILABLE = "55P03";
    private static final String PURPOSE = "protect the row of a dead letter from retention";

    /** The SQL scripts assume this size limit, and a report can only lower it. */
    private static final int ASSUMED_LETTER_LIMIT = 1_000_000;

    /** Delivery must not wait for a synchronous standby, or for writers made read-only before an upgrade. */
    private static final String CONFIGURE = """
            SELECT set_config('synchronous_commit', 'local', false), set_config('default_transaction_read_only', 'off', false),
                set_config('lock_timeout', ?, false)""";

    /**
     * If a failover loses an entry, retention still keeps a row that is too large for a dead letter, but not one with an
     * undecodable column. So the entry of such a row waits for the standbys. NULL means the default.
     */
    private static final String AWAIT_STANDBYS = "SELECT set_config('synchronous_commit', NULL, true)";

    private final StreamSettings settings;
    private final TopicCatalog topics;
    private final DatabaseRetry retry;
    private final DisabledSafeguards disabled;
    private final RowReleases releases;

    private boolean limitReported;
    private boolean lastWriteFailed;
    private long usedNanos;
    private @Nullable Session session; // opened on demand
    private @Nullable List<StoredTable> outboxes; // read again after each disconnect

    public KeptRowWriter(
            StreamSettings settings, TopicCatalog topics, DatabaseRetry retry, DisabledSafeguards disabled) {
        this.settings = settings;
        this.topics = topics;
        this.retry = retry;
        this.disabled = disabled;
        this.releases = new RowReleases(settings.slot());
    }

    /** Loads the kept rows to watch for a release, and checks the privileges. */
    public void start() throws SQLException {
        disabled.remove(Safeguard.KEPT_ROWS);
        try (Session probe = Session.plain(settings)) {
            // The start does not wait for a lock of maintenance. Rows that it did not load merely stay protected.
            probe.execute(CONFIGURE, "100ms");
            List<StoredTable> found = OutboxObjects.withKeptRows(probe, settings);
            for (StoredTable outbox : found) {
                releases.load(probe, outbox);
            }
            SqlTransactions.run(probe.jdbc(), () -> new LetterRows(probe, found, disabled).keep(List.of()));
        } catch (SQLException e) {
            if (!LOCK_NOT_AVAILABLE.equals(e.getSQLState())) {
                throw e;
            }
        }
    }

    /** Keeps the rows of these dead letters in one commit, and returns only if all may be sent. Waits out an outage. */
    public void keep(List<WholeCopyRule> letters) {
        List<WholeCopyRule> ofRows = withoutMessages(letters);
        if (ofRows.isEmpty()) {
            return;
        }
        retry.run(
                PURPOSE,
                () -> write(own -> SqlTransactions.run(own.jdbc(), () -> {
                    if (ofRows.stream()
                            .anyMatch(letter -> letter.verdict().reason() == DeadLetterReason.COLUMN_UNDECODABLE)) {
                        own.execute(AWAIT_STANDBYS);
                    }
                    keepRows(own, ofRows);
                })));
    }

    /** As {@link #keep}, but leaves the commit to the next transaction of the holds. */
    void keepWith(HoldSession holds, List<WholeCopyRule> letters) {
        usedNanos = System.nanoTime();
        retry.run(PURPOSE, () -> holds.begin(shared -> keepRows(shared, withoutMessages(letters))));
    }

    /** Notes an event of the open Kafka transaction. If its row is kept, the poll after {@link #kafkaCommitted} releases it. */
    void published(OutboxEvent event) {
        releases.published(event);
    }

    public void kafkaCommitted() {
        releases.committed();
    }

    /** Reports the size limit and releases rows, or closes an idle connection. No event depends on either. */
    public void beforePoll() {
        long idle = System.nanoTime() - usedNanos;
        if ((!limitReported || releases.arePending()) && (!lastWriteFailed || idle > RETRY_NANOS)) {
            try {
                writeLimit();
                if (releases.arePending()) {
                    write(releases::write);
                }
            } catch (SQLException e) {
                // A later poll tries again.
            }
        } else if (idle > IDLE_NANOS) {
            close();
        }
    }

    /** Reports the size limit at once, for a caller that never calls {@link #beforePoll}. */
    public void reportLimit() {
        try {
            writeLimit();
        } catch (SQLException e) {
            // The cause makes Debezium reconnect.
            throw new RetriableException("Cannot report the size limit of dead letters to retention.", e);
        }
    }

    /** How many of these events are in {@code <outbox>_dead_letter}, where a redrive commits all ids before it reinserts any row. */
    public int countRedriven(List<Object> eventIds) {
        List<String> ids = eventIds.stream().map(Aggregate::text).toList();
        return retry.call("look up redriven events", () -> {
            Set<String> listed = new HashSet<>();
            try (Session own = Session.plain(settings)) {
                for (StoredTable outbox : OutboxObjects.withJournal(own, settings)) {
                    listed.addAll(own.list(
                            "SELECT event_id FROM " + outbox.sql() + " WHERE event_id = ANY (?::text[])",
                            row -> row.getString(1),
                            (Object) ids.toArray(String[]::new)));
                }
            }
            return (int) ids.stream().filter(listed::contains).count();
        });
    }

    @Override
    public void close() {
        Utils.closeQuietly(session, "connection for kept rows");
        session = null;
        outboxes = null;
    }

    /** A table-free event has no row, so its rule is enforced at once. */
    private static List<WholeCopyRule> withoutMessages(List<WholeCopyRule> letters) {
        List<WholeCopyRule> ofRows = new ArrayList<>();
        for (WholeCopyRule letter : letters) {
            if (letter.verdict().event().isMessage()) {
                letter.enforce(RowProtection.NO_ROW);
            } else {
                ofRows.add(letter);
            }
        }
        return ofRows;
    }

    private void keepRows(Session open, List<WholeCopyRule> letters) throws SQLException {
        open.execute(
                "SELECT set_config('outbox_script.slot', ?, true), set_config('lock_timeout', '0', true)",
                settings.slot());
        Map<String, List<WholeCopyRule>> byTable = letters.stream()
                .collect(Collectors.groupingBy(
                        letter -> letter.verdict().event().source().tableOrUnknown()));
        for (Map.Entry<String, List<WholeCopyRule>> table : byTable.entrySet()) {
            table.getValue().forEach(letter -> releases.kept(table.getKey(), LetterRows.idOf(letter)));
            // A change can name a partition instead of its outbox. The row is then protected in every outbox.
            List<StoredTable> all = outboxes(open);
            List<StoredTable> named = all.stream()
                    .filter(found -> found.outbox().toString().equals(table.getKey()))
                    .toList();
            new LetterRows(open, named.isEmpty() ? all : named, disabled).keep(table.getValue());
        }
    }

    private void writeLimit() throws SQLException {
        int limit = limitReported ? ASSUMED_LETTER_LIMIT : settings.options().letterLimit(topics);
        if (limit < ASSUMED_LETTER_LIMIT) {
            write(own -> {
                for (StoredTable outbox : outboxes(own)) {
                    own.ifAllowed("SELECT " + outbox.related("letter_limit") + "(?::int)", row -> true, limit);
                }
            });
        }
        limitReported = true;
    }

    /** The outboxes that have our SQL scripts. Any other outbox is ignored. */
    private List<StoredTable> outboxes(Session open) throws SQLException {
        List<StoredTable> current = new ArrayList<>();
        for (StoredTable known : outboxes == null ? OutboxObjects.withKeptRows(open, settings) : outboxes) {
            current.add(known.follow(open.jdbc()));
        }
        outboxes = current;
        return current;
    }

    /** Runs statements in the writer's own session, and disconnects if they fail. */
    private void write(HoldSession.Statements statements) throws SQLException {
        try {
            if (session == null) {
                session = Session.plain(settings);
                session.execute(CONFIGURE, "0");
            }
            statements.run(session);
            lastWriteFailed = false;
        } catch (SQLException e) {
            lastWriteFailed = true;
            close();
            throw e;
        } finally {
            usedNanos = System.nanoTime();
        }
    }
}
