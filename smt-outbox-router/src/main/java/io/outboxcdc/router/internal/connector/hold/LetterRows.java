package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.router.internal.connector.continuity.Session;
import io.outboxcdc.router.internal.connector.delivery.DisabledSafeguards;
import io.outboxcdc.router.internal.connector.delivery.StreamErrors;
import io.outboxcdc.router.internal.smt.route.RowProtection;
import io.outboxcdc.router.internal.smt.route.WholeCopyRule;
import io.outboxcdc.sql.internal.task.Safeguard;
import io.outboxcdc.sql.internal.task.store.StoredTable;

import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Records the rows of one table's dead letters as kept, in the session's open transaction. Its rows are in any of the outboxes. */
record LetterRows(Session session, List<StoredTable> outboxes, DisabledSafeguards disabled) {

    /** A transaction holds the lock on its own id until its rows are visible. */
    private static final String IN_PROGRESS =
            "SELECT transactionid::text FROM pg_locks WHERE transactionid::text = ANY (?::text[])";

    /** Not an outage, so the wait for it is limited: the commit may be waiting for this very connector. */
    private static final String NOT_IN_PREREQUISITE_STATE = "55000";

    /**
     * Keeps all rows, copies those that a redrive needs, and enforces each dead letter's rule. Without letters, it only reports a
     * missing privilege.
     *
     * @throws SQLException if another attempt may succeed
     */
    void keep(List<WholeCopyRule> letters) throws SQLException {
        for (StoredTable outbox : outboxes) {
            // A refusal is only reported, because no event depends on this call.
            tryQuery("SELECT " + outbox.related("keep_rows") + "(?::text[])", letters, new HashSet<>());
        }
        List<WholeCopyRule> missing =
                new ArrayList<>(letters.stream().filter(WholeCopyRule::needsRow).toList());
        RowProtection failure = copy(missing);
        if (failure == RowProtection.ROW_MISSING && !missing.isEmpty()) {
            requireVisible(missing);
            failure = copy(missing); // a commit may have ended since the first attempt
        }
        for (WholeCopyRule letter : missing) {
            letter.enforce(failure);
        }
    }

    /** Removes the dead letters whose rows it has copied, and returns why others remain. */
    private RowProtection copy(List<WholeCopyRule> missing) throws SQLException {
        RowProtection failure = outboxes.isEmpty() ? RowProtection.UNSUPPORTED : RowProtection.ROW_MISSING;
        for (StoredTable outbox : outboxes) {
            String copy = "SELECT id FROM unnest(?::text[]) AS id WHERE " + outbox.related("keep_only_copy") + "(id)";
            Set<String> copied = new HashSet<>();
            if (!missing.isEmpty() && !tryQuery(copy, missing, copied)) {
                failure = RowProtection.REFUSED;
            }
            missing.removeIf(letter -> copied.contains(idOf(letter)));
        }
        return failure;
    }

    /** A slot streams a commit before other sessions see it, for as long as it waits for a synchronous standby. */
    private void requireVisible(List<WholeCopyRule> letters) throws SQLException {
        Object transactions = HoldLedger.texts(
                letters,
                letter -> letter.verdict().event().source().transaction().orElse(""));
        List<String> waiting = session.list(IN_PROGRESS, row -> row.getString(1), transactions);
        if (!waiting.isEmpty()) {
            throw new SQLException(
                    "the commit of its transaction " + waiting.get(0)
                            + " is still waiting, usually for a synchronous standby",
                    NOT_IN_PREREQUISITE_STATE);
        }
    }

    /** Runs a query on the events' ids, and adds its rows to {@code result}. Returns false after a permanent refusal. */
    private boolean tryQuery(String query, List<WholeCopyRule> letters, Set<String> result) throws SQLException {
        Object ids = HoldLedger.texts(letters, LetterRows::idOf);
        Savepoint before = session.jdbc().setSavepoint();
        try {
            result.addAll(session.list(query, row -> row.getString(1), ids));
            return true;
        } catch (SQLException e) {
            if (DatabaseRetry.isTransient(e)) {
                throw e;
            }
            session.jdbc().rollback(before);
            for (StoredTable outbox : outboxes) {
                if (!outbox.follow(session.jdbc()).equals(outbox)) {
                    throw e;
                }
            }
            disabled.add(Safeguard.KEPT_ROWS, StreamErrors.describe(e));
            return false;
        }
    }

    static String idOf(WholeCopyRule letter) {
        return Aggregate.text(letter.verdict().event().id());
    }
}
