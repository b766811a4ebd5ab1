package io.outboxcdc.delivery.table;

import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.ListPosition;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * A slot's list that no task has finished.
 *
 * @param complete false while a recovery writes it, or if that was interrupted
 * @param passed whether the slot has moved since the list was completed
 */
public record UnfinishedList(ListTables tables, String id, boolean complete, boolean passed) {
    private static final String FIND = """
            SELECT list_id, slot_lsn IS NOT NULL AS complete, confirmed_flush_lsn > slot_lsn AS passed
            FROM %s LEFT JOIN pg_replication_slots USING (slot_name) WHERE slot_name = ?""";

    private static final String IDS = """
            SELECT coalesce(uuid::text, id) AS id FROM %s, unnest(uuids, ids) WITH ORDINALITY AS listed (uuid, id, n)
            WHERE list_id = %s AND preceding + n > %s""";

    public static Optional<UnfinishedList> find(Connection connection, List<TableName> outboxes, String slot)
            throws SQLException {
        for (TableName outbox : outboxes) {
            ListTables tables = ListTables.of(connection, outbox);
            if (tables.exist(connection)) {
                Optional<UnfinishedList> found = Sql.first(
                        connection,
                        FIND.formatted(tables.lists().sql()),
                        row -> new UnfinishedList(
                                tables, row.getString("list_id"), row.getBoolean("complete"), row.getBoolean("passed")),
                        slot);
                if (found.isPresent()) {
                    return found;
                }
            }
        }
        return Optional.empty();
    }

    /** Deletes the slot's list, because another recovery has taken over its events. */
    public static void discard(Connection connection, List<TableName> outboxes, String slot) throws SQLException {
        Optional<UnfinishedList> found = find(connection, outboxes, slot);
        if (found.isPresent()) {
            Sql.execute(connection, "DELETE FROM " + found.get().tables.lists().sql() + " WHERE slot_name = ?", slot);
        }
    }

    /** A query for the ids of the events that the connector's offset does not cover. */
    public String unpublishedIds(Optional<ListPosition> offset) {
        long published = offset.filter(position -> position.id().equals(id))
                .map(ListPosition::published)
                .orElse(0L);
        return IDS.formatted(tables.pages().sql(), Sql.literal(id), published);
    }
}
