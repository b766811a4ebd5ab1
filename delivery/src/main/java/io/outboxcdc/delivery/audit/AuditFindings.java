package io.outboxcdc.delivery.audit;

import io.outboxcdc.delivery.rule.Route;
import io.outboxcdc.delivery.rule.Routes;
import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.delivery.topic.EventId;
import io.outboxcdc.delivery.topic.EventTopics;
import io.outboxcdc.delivery.topic.HeaderText;
import io.outboxcdc.delivery.topic.RecordTable;
import io.outboxcdc.pipeline.deadletter.DeadLetterJournal;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.table.AuditFindingsTable;
import io.outboxcdc.pipeline.postgres.table.HoldTables;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.OutboxStore;
import io.outboxcdc.sql.internal.task.store.StoredTable;
import org.apache.kafka.clients.consumer.ConsumerRecord;

import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static io.outboxcdc.pipeline.postgres.table.AuditFindingsTable.OPEN;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.AUDIT_EVENT;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.ORIGIN;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.SLOT;

/** The missing, unverified, duplicated and held events. They are kept in the database, because a deleted topic can leave millions. */
record AuditFindings(AuditStore store, AuditScope scope) {

    /** Longer ids could exceed the size of an index entry. */
    private static final int MAX_ID_LENGTH = 500;

    /** Assigns the held events that no longer wait to a window, which compares them. Call it before Kafka is read. */
    void assignReleased(Window window) throws SQLException {
        if (window.isEmpty() || !store.findings().has(store.connection(), "state = 'held'")) {
            return;
        }
        HoldTables holds = HoldTables.of(store.connection(), scope.ids(), true);
        String released = holds.isEmpty()
                ? ""
                : " AND NOT EXISTS (SELECT FROM " + holds.waiting(List.of(store.pipeline()))
                        + " AS waiting WHERE reason IS NULL AND waiting.event_id = event.event_id)";
        store.write(() -> Sql.execute(
                store.connection(),
                "UPDATE " + store.table(AUDIT_EVENT) + " AS event SET released_xid = ?, found_at = now()"
                        + " WHERE pipeline = ? AND state = 'held' AND released_xid IS NULL" + released,
                window.previous().xid(),
                store.pipeline()));
    }

    /** The routes of the missing and unverified events, whose arrival the audit watches for. */
    List<Route> openRoutes(Routes routes) throws SQLException {
        AuditFindingsTable findings = store.findings();
        String untyped = OPEN + " AND aggregate_type IS NULL";
        List<Route> open = new ArrayList<>();
        for (MappedTable table : scope.tables()) {
            String types = "SELECT DISTINCT aggregate_type" + findings.from(OPEN);
            // The findings of 0.4.0 have no type.
            if (findings.has(store.connection(), untyped)) {
                types += " UNION " + table.types(table.idAmong(findings.ids(untyped)));
            }
            Sql.texts(store.connection(), types).forEach(type -> open.add(routes.of(table, type)));
        }
        return open;
    }

    /**
     * Clears the findings of events whose records have arrived in their own topic, or as dead letters. Deleting an event's row does
     * not clear its finding.
     */
    void clear(List<Route> open, EventTopics topics, Stream<ConsumerRecord<byte[], byte[]>> arrived)
            throws SQLException {
        if (open.isEmpty()) {
            return;
        }
        Map<List<String>, List<String>> idsByTypes = arrived.filter(RecordTable::hasRowId)
                .collect(Collectors.groupingBy(
                        record -> open.stream()
                                .filter(route -> topics.isDeadLetter(record) || route.accepts(record.topic()))
                                .map(Route::type)
                                .toList(),
                        Collectors.mapping(
                                record -> stored(HeaderText.of(record.headers(), HeaderText.ID)
                                        .orElseThrow()),
                                Collectors.toList())));
        idsByTypes.remove(List.<String>of());
        for (Map.Entry<List<String>, List<String>> group : idsByTypes.entrySet()) {
            String matching = store.findings()
                    .ids(OPEN + " AND event_id = ANY (?::text[]) AND (aggregate_type = ANY (?::text[])) IS NOT FALSE");
            store.write(() -> Sql.execute(
                    store.connection(),
                    "DELETE FROM " + store.table(AUDIT_EVENT) + " WHERE pipeline = ? AND event_id IN (" + matching
                            + ")",
                    store.pipeline(),
                    group.getValue().toArray(String[]::new),
                    group.getKey().toArray(String[]::new)));
        }
    }

    /** Removes old entries, and clears the open findings of events that are now held or discarded. Call it within {@link AuditStore#write}. */
    void prune() throws SQLException {
        deleteWhere("state = 'duplicated' AND found_at < now() - interval '7 days'");
        deleteWhere("state = 'held' AND released_xid IS NOT NULL AND found_at < now() - interval '30 days'");
        if (!store.findings().has(store.connection(), OPEN)) {
            return;
        }
        HoldTables holds = HoldTables.of(store.connection(), scope.ids(), false);
        if (!holds.isEmpty()) {
            Sql.execute(
                    store.connection(),
                    "UPDATE " + store.table(AUDIT_EVENT)
                            + " SET state = 'held' WHERE pipeline = ? AND " + OPEN
                            + " AND event_id IN (SELECT event_id FROM "
                            + holds.waiting(List.of(store.pipeline())) + " AS waiting WHERE reason IS NULL)",
                    store.pipeline());
        }
        for (MappedTable outbox : scope.tables()) {
            DeadLetterJournal journal = DeadLetterJournal.of(store.connection(), outbox.id());
            if (journal.exists()) {
                deleteWhere(OPEN + " AND event_id IN (SELECT event_id FROM "
                        + journal.table().sql() + " AS letter WHERE state = 'discarded'"
                        + withoutNewRow(outbox, journal) + ")");
            }
        }
    }

    /** Whether a recovery or redrive may have duplicated events on purpose. Their records carry no replay header. */
    boolean wasRepairedSince(Instant time) throws SQLException {
        for (TableName outbox : scope.ids()) {
            OutboxStore tables = OutboxStore.open(store.connection(), outbox);
            if (hasEntry(tables.table(ORIGIN), "moved_at", time)
                    || hasEntry(tables.table(SLOT), "registered_at", time)) {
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

    private boolean hasEntry(StoredTable table, String column, Instant since) throws SQLException {
        return table.has(column)
                && (!table.isReadable()
                        || Sql.isTrue(
                                store.connection(),
                                "EXISTS (SELECT FROM " + table.sql() + " WHERE " + column + " >= "
                                        + Sql.timestamp(since) + ")"));
    }

    private void deleteWhere(String condition) throws SQLException {
        Sql.execute(
                store.connection(),
                "DELETE FROM " + store.table(AUDIT_EVENT) + " WHERE pipeline = ? AND " + condition,
                store.pipeline());
    }

    static String stored(String id) {
        return EventId.parse(id)
                .map(UUID::toString)
                .orElseGet(() -> id.substring(0, Math.min(id.length(), MAX_ID_LENGTH)));
    }
}
