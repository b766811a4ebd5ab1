package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.router.internal.connector.continuity.Session;
import io.outboxcdc.router.internal.connector.delivery.DisabledSafeguards;
import io.outboxcdc.router.internal.connector.delivery.StreamErrors;
import io.outboxcdc.router.internal.smt.model.DeadLetterReason;
import io.outboxcdc.router.internal.smt.route.RowProtection;
import io.outboxcdc.router.internal.smt.route.Verdict;
import io.outboxcdc.sql.internal.task.Safeguard;
import io.outboxcdc.sql.internal.task.store.StoredTable;

import java.sql.SQLException;
import java.util.List;

/** The row of an incomplete dead letter. Unlike other rows, it counts as kept only if PostgreSQL finds it. */
record OnlyCopy(Verdict.DeadLetter letter, DisabledSafeguards disabled) {

    /** A transaction holds the lock on its own id until its rows are visible. */
    private static final String IN_PROGRESS = "SELECT EXISTS (SELECT FROM pg_locks WHERE transactionid::text = ?)";

    /**
     * The session commits locally. If a failover loses an entry, retention still keeps a row that is too large for a dead letter,
     * but not one with an undecodable column. So the entry of such a row waits for the standbys. NULL means the default.
     */
    private static final String AWAIT_STANDBYS = ", set_config('synchronous_commit', NULL, true)";

    /** Not an outage, so the wait for it is limited: the commit may be waiting for this very connector. */
    private static final String NOT_IN_PREREQUISITE_STATE = "55000";

    /** @throws SQLException if another attempt may succeed */
    RowProtection keep(Session session, List<StoredTable> outboxes) throws SQLException {
        if (outboxes.isEmpty()) {
            return RowProtection.UNSUPPORTED;
        }
        RowProtection result = keepIfVisible(session, outboxes);
        if (result != RowProtection.ROW_MISSING) {
            return result;
        }
        // A slot streams a commit before other sessions see it, for as long as it waits for a synchronous standby.
        String transaction = letter.event().source().transaction().orElse("");
        if (session.one(IN_PROGRESS, row -> row.getBoolean(1), transaction)) {
            throw new SQLException(
                    "the commit of its transaction " + transaction
                            + " is still waiting, usually for a synchronous standby",
                    NOT_IN_PREREQUISITE_STATE);
        }
        return keepIfVisible(session, outboxes); // the commit may have ended since the first attempt
    }

    private RowProtection keepIfVisible(Session session, List<StoredTable> outboxes) throws SQLException {
        String wait = letter.reason() == DeadLetterReason.COLUMN_UNDECODABLE ? AWAIT_STANDBYS : "";
        RowProtection result = RowProtection.ROW_MISSING;
        for (StoredTable outbox : outboxes) {
            String keep = "SELECT " + outbox.related("keep_only_copy") + "(?::text)" + wait;
            try {
                if (session.one(
                        keep,
                        row -> row.getBoolean(1),
                        Aggregate.text(letter.event().id()))) {
                    return RowProtection.KEPT;
                }
            } catch (SQLException e) {
                if (DatabaseRetry.isTransient(e)) {
                    throw e;
                }
                disabled.add(Safeguard.KEPT_ROWS, StreamErrors.describe(e));
                result = RowProtection.REFUSED;
            }
        }
        return result;
    }
}
