package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.router.internal.connector.continuity.Session;
import io.outboxcdc.router.internal.connector.continuity.StreamSettings;
import io.outboxcdc.sql.internal.task.store.StoredTable;

import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Reads {@code <outbox>_dead_letter}, in which a redrive commits the ids of all dead letters before it reinserts any row. */
public record RedriveJournal(StreamSettings settings, DatabaseRetry retry) {
    public int countListed(List<Object> eventIds) {
        return retry.call("look up redriven events", () -> query(eventIds));
    }

    private int query(List<Object> eventIds) throws SQLException {
        List<String> ids = eventIds.stream().map(Aggregate::text).toList();
        Set<String> listed = new HashSet<>();
        try (Session session = Session.plain(settings)) {
            for (StoredTable outbox : OutboxObjects.withJournal(session, settings)) {
                listed.addAll(session.list(
                        "SELECT event_id FROM " + outbox.sql() + " WHERE event_id = ANY (?::text[])",
                        row -> row.getString(1),
                        (Object) ids.toArray(String[]::new)));
            }
        }
        return (int) ids.stream().filter(listed::contains).count();
    }
}
