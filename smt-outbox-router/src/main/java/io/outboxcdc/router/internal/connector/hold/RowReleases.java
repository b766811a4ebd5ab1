package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.router.internal.connector.continuity.Session;
import io.outboxcdc.router.internal.smt.decode.OutboxEvent;
import io.outboxcdc.sql.internal.task.store.StoredTable;

import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Ends a row's protection from retention for this slot once its event is committed to its topic. A row is protected before its
 * dead letter commits. After an aborted transaction and a corrected configuration, there may thus be no dead letter whose
 * resolution would release the row.
 */
final class RowReleases {
    /** How many of the newest kept rows are watched. It covers several batches, and so all entries of an aborted transaction. */
    private static final int MAX_WATCHED = 50_000;

    private record Row(String table, String id) {}

    private final String slot;
    private final Map<String, StoredTable> outboxes = new HashMap<>();
    private final Set<String> watched = new LinkedHashSet<>();
    private final Set<Row> uncommitted = new HashSet<>();
    private final Set<Row> committed = new HashSet<>();

    RowReleases(String slot) {
        this.slot = slot;
    }

    /** Starts watching the rows that are protected from retention for this slot. Skips an outbox whose scripts predate 0.4.0. */
    void load(Session session, StoredTable outbox) throws SQLException {
        session.ifAllowed(
                        "SELECT ARRAY(SELECT event_id FROM " + outbox.sql()
                                + " WHERE ?::text = ANY (kept_for) ORDER BY kept_at DESC LIMIT " + MAX_WATCHED + ")",
                        row -> List.of((String[]) row.getArray(1).getArray()),
                        slot)
                .ifPresent(newestFirst -> {
                    outboxes.put(outbox.outbox((schema, table) -> schema + "." + table), outbox);
                    for (int i = newestFirst.size() - 1; i >= 0; i--) {
                        watch(newestFirst.get(i));
                    }
                });
    }

    /** Cancels a pending release, because the new dead letter needs the row again. */
    void kept(String table, String id) {
        if (outboxes.containsKey(table)) {
            uncommitted.remove(new Row(table, id));
            committed.remove(new Row(table, id));
            watch(id);
        }
    }

    void published(OutboxEvent event) {
        if (!watched.isEmpty() && watched.remove(Aggregate.text(event.id()))) {
            uncommitted.add(new Row(event.source().tableOrUnknown(), Aggregate.text(event.id())));
        }
    }

    void committed() {
        committed.addAll(uncommitted);
        uncommitted.clear();
    }

    boolean arePending() {
        return !committed.isEmpty();
    }

    void write(Session session) throws SQLException {
        for (Map.Entry<String, StoredTable> outbox : outboxes.entrySet()) {
            String[] ids = committed.stream()
                    .filter(row -> row.table.equals(outbox.getKey()))
                    .map(Row::id)
                    .toArray(String[]::new);
            session.ifAllowed(
                    "SELECT " + outbox.getValue().follow(session.jdbc()).related("release_rows")
                            + "(?::text[], ?::text)",
                    row -> true,
                    ids,
                    slot);
        }
        committed.clear();
    }

    private void watch(String id) {
        if (watched.add(id) && watched.size() > MAX_WATCHED) {
            watched.remove(watched.iterator().next());
        }
    }
}
