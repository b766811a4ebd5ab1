package io.outboxcdc.operations.audit;

import io.outboxcdc.admin.catalog.CatalogReader;
import io.outboxcdc.admin.deadletter.DeadLetterJournal;
import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.internal.jdbc.SqlErrors;
import io.outboxcdc.admin.internal.read.HoldTables;
import io.outboxcdc.admin.model.TableId;
import io.outboxcdc.operations.OperationException;
import io.outboxcdc.operations.table.MappedTable;
import io.outboxcdc.operations.topic.EventId;
import io.outboxcdc.operations.topic.HeaderText;
import io.outboxcdc.operations.verify.WindowComparison;
import org.apache.kafka.clients.consumer.ConsumerRecord;

import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** The missing, duplicated and held events. They are kept in the database, because a deleted topic can leave millions. */
record AuditFindings(AuditStore store, AuditScope scope) {

    private static final int BATCH = 5_000;

    /** Longer ids could exceed the size of an index entry. */
    private static final int MAX_ID_LENGTH = 500;

    /** Adds findings. It never overwrites the state of a missing event, or of one whose loss was accepted. */
    private static final String ADD = """
            INSERT INTO %s AS event (pipeline, state, event_id) SELECT DISTINCT ?::text, ?::text, unnest(?::text[])
            ON CONFLICT (pipeline, event_id) DO UPDATE SET state = excluded.state, found_at = now(), released_xid = NULL
            WHERE event.state = 'held' OR event.state = 'duplicated' AND excluded.state <> 'duplicated'""";

    boolean hasMissing() throws SQLException {
        return Sql.isTrue(
                store.connection(),
                "EXISTS (SELECT FROM " + store.table("event") + " WHERE pipeline = ? AND state = 'missing')",
                store.pipeline());
    }

    /** Clears the findings of events whose records have arrived. Deleting an event's row does not clear its finding. */
    void clear(List<ConsumerRecord<byte[], byte[]>> arrived) throws SQLException {
        List<String> ids = arrived.stream()
                .flatMap(record -> HeaderText.of(record.headers(), HeaderText.ID).stream())
                .filter(id -> id.indexOf(0) < 0)
                .map(AuditFindings::stored)
                .toList();
        store.write(() -> deleteMissing(ids));
    }

    /** Stores findings. Call it within {@link AuditStore#write}. */
    void add(WindowComparison comparison, boolean withDuplicates, boolean withHeld) {
        Map<String, List<String>> byState = new HashMap<>();
        comparison.report((finding, id, place) -> {
            String state = switch (finding.kind()) {
                case LOST -> "missing";
                case DUPLICATED -> withDuplicates ? "duplicated" : "";
                case ON_THE_WAY -> withHeld ? "held" : "";
                default -> "";
            };
            if (!state.isEmpty()) {
                List<String> ids = byState.computeIfAbsent(state, first -> new ArrayList<>());
                ids.add(stored(id));
                if (ids.size() >= BATCH) {
                    flush(state, ids);
                }
            }
        });
        byState.forEach(this::flush);
    }

    /** Removes old entries, and clears the missing events that are now held or discarded. Call it within {@link AuditStore#write}. */
    void prune() throws SQLException {
        deleteWhere("state = 'duplicated' AND found_at < now() - interval '7 days'");
        deleteWhere("state = 'held' AND released_xid IS NOT NULL AND found_at < now() - interval '30 days'");
        if (!hasMissing()) {
            return;
        }
        HoldTables holds = HoldTables.of(store.connection(), scope.ids()::contains, false);
        if (!holds.isEmpty()) {
            Sql.execute(
                    store.connection(),
                    "UPDATE " + store.table("event")
                            + " SET state = 'held' WHERE pipeline = ? AND state = 'missing' AND event_id IN (SELECT event_id FROM "
                            + holds.waiting(List.of(store.pipeline())) + " AS waiting WHERE reason IS NULL)",
                    store.pipeline());
        }
        for (MappedTable outbox : scope.tables()) {
            DeadLetterJournal journal = DeadLetterJournal.of(store.connection(), outbox.id());
            if (journal.exists()) {
                deleteWhere("state = 'missing' AND event_id IN (SELECT event_id FROM "
                        + journal.table().sql() + " AS letter WHERE state = 'discarded'"
                        + withoutNewRow(outbox, journal) + ")");
            }
        }
    }

    /** Whether a recovery or redrive may have duplicated events on purpose. Their records carry no replay header. */
    boolean wasRepairedSince(Instant time) throws SQLException {
        for (TableId outbox : scope.ids()) {
            if (hasEntry(DeadLetterJournal.beside(outbox, "_origin"), "moved_at", time)
                    || hasEntry(Sql.related(outbox, "slot"), "registered_at", time)) {
                return true;
            }
        }
        return false;
    }

    /** The SQL condition that an event has no row newer than its discard. Such a row would be a new attempt. */
    private static String withoutNewRow(MappedTable outbox, DeadLetterJournal journal) {
        String discarded =
                outbox.idAmong("SELECT event_id FROM " + journal.table().sql() + " WHERE state = 'discarded'");
        return outbox.time()
                .map(time -> """
                         AND NOT EXISTS (SELECT FROM (SELECT %s, %s, xmin FROM %s WHERE %s) AS event (id, created, xact)
                            WHERE event.id = letter.event_id AND created > letter.resolved_at AND age(xact) < age(letter.xmin))
                        """.formatted(outbox.idText(), time, outbox.id().sql(), discarded))
                .orElse("");
    }

    private boolean hasEntry(TableId table, String column, Instant since) throws SQLException {
        return Sql.exists(store.connection(), table, column)
                && (!new CatalogReader(store.connection()).isReadable(table)
                        || Sql.isTrue(
                                store.connection(),
                                "EXISTS (SELECT FROM " + table.sql() + " WHERE " + column + " >= "
                                        + Sql.timestamp(since) + ")"));
    }

    private void flush(String state, List<String> ids) {
        try {
            Sql.execute(
                    store.connection(),
                    ADD.formatted(store.table("event")),
                    store.pipeline(),
                    state,
                    ids.toArray(String[]::new));
            ids.clear();
        } catch (SQLException e) {
            throw new OperationException("cannot store the findings: " + SqlErrors.firstLine(e), e);
        }
    }

    private long deleteMissing(List<String> ids) throws SQLException {
        return Sql.execute(
                store.connection(),
                "DELETE FROM " + store.table("event")
                        + " WHERE pipeline = ? AND state = 'missing' AND event_id = ANY (?::text[])",
                store.pipeline(),
                ids.toArray(String[]::new));
    }

    private void deleteWhere(String condition) throws SQLException {
        Sql.execute(
                store.connection(),
                "DELETE FROM " + store.table("event") + " WHERE pipeline = ? AND " + condition,
                store.pipeline());
    }

    private static String stored(String id) {
        return EventId.parse(id)
                .map(UUID::toString)
                .orElseGet(() -> id.substring(0, Math.min(id.length(), MAX_ID_LENGTH)));
    }
}
