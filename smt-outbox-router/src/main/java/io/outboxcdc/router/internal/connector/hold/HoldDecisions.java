package io.outboxcdc.router.internal.connector.hold;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Applies the operator's decisions to dead letters in {@code {held}}: a row of {@code {hold_decision}} discards one, or names the id
 * under which it was redriven. This needs no undo, because the decision is kept and applies again if the stream repeats the dead
 * letter. The methods return the keys of the changed rows. Only the task's thread calls them.
 */
record HoldDecisions(HoldSession session) {

    private static final String DECISION_IS_FOR_LETTER =
            "slot_name = {slot} AND reason IS NOT NULL AND removed_step IS NULL"
                    + " AND (held.event_id, held.source_lsn) = (decision.event_id, decision.source_lsn)";

    /** Checks first whether there is anything to do, because a fenced transaction writes WAL. */
    List<UUID> applyAndCommit() throws SQLException {
        String unapplied = "SELECT FROM {held} AS held, {hold_decision} AS decision WHERE " + DECISION_IS_FOR_LETTER
                + " AND new_event_id IS DISTINCT FROM held.event_id";
        return session.transaction(() -> session.exists(unapplied)) ? session.fenced(this::apply) : List.of();
    }

    List<UUID> apply() throws SQLException {
        String discard = "DELETE FROM {held} AS held USING {hold_decision} AS decision WHERE " + DECISION_IS_FOR_LETTER
                + " AND new_event_id IS NULL RETURNING hold_key";
        String changeId = "UPDATE {held} AS held SET event_id = new_event_id FROM {hold_decision} AS decision WHERE "
                + DECISION_IS_FOR_LETTER + " AND new_event_id <> held.event_id RETURNING hold_key";
        List<UUID> keys = new ArrayList<>(session.list(discard, HoldSession.KEY));
        keys.addAll(session.list(changeId, HoldSession.KEY));
        return keys;
    }
}
