package io.outboxcdc.relay.database;

import io.outboxcdc.sql.internal.task.store.Home;
import io.outboxcdc.sql.internal.task.store.StoredTable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.HELD;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.KEPT_ROW;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.SLOT;

/**
 * Deletes published rows after their retention period, in small transactions. Instances can run it concurrently.
 *
 * <p>The connector's rows get their {@code published_at} from the column's default, before they are delivered. So it deletes nothing
 * while there is a default, or a registered slot that may not have delivered such rows.
 */
public record CleanUp(Database database, Duration retention, int batchRows, long maxRecordBytes) {

    private static final Logger LOG = LoggerFactory.getLogger(CleanUp.class);

    private static final String EXCEPT_OF_LOST_TOPICS =
            " AND NOT EXISTS (SELECT FROM {outbox_relay_topic} AS entry WHERE lost_at IS NOT NULL AND %s)"
                    .formatted(TopicRecord.OF_EVENT);

    /** Deletes one batch of expired rows, and returns their number. */
    public int run() throws SQLException {
        try (Connection connection = database.connect()) {
            Statements sql = new Statements(connection, database.table());
            if (OutboxLayout.isTakenOver(connection, sql.table()) || awaitsSlot(sql)) {
                return 0;
            }
            requirePrivilege(sql);
            StoredTable held = sql.probe(HELD);
            String unneeded = exceptListedIn(sql, sql.probe(KEPT_ROW))
                    + (held.exists() ? exceptListedIn(sql, held) : "")
                    + EXCEPT_OF_LOST_TOPICS
                    + exceptEarlierLargeRows(sql);
            // The condition on created_at uses its index. Retention itself counts from published_at.
            // The default is checked again, because the statement may have waited for a cutover's lock.
            return sql.run(
                            """
                    DELETE FROM {outbox} WHERE NOT EXISTS (%s) AND ctid = ANY (ARRAY(
                        SELECT ctid FROM {outbox} AS event
                        WHERE created_at < now() - ? * interval '1 millisecond'
                            AND published_at < now() - ? * interval '1 millisecond'%s
                        ORDER BY created_at LIMIT ? FOR UPDATE SKIP LOCKED))
                    RETURNING 1""".formatted(OutboxLayout.TAKEN_OVER, unneeded),
                            sql.table().sql(),
                            retention.toMillis(),
                            retention.toMillis(),
                            batchRows)
                    .size();
        }
    }

    private static boolean awaitsSlot(Statements sql) throws SQLException {
        List<String> slots = sql.run("SELECT slot_name FROM {outbox_slot}");
        if (!slots.isEmpty()) {
            LOG.warn(
                    "Retention is suspended while {} lists the slots {}, which may have undelivered events. Complete the"
                            + " switch: docs/how-to/run-the-polling-relay.md#switch-between-polling-and-cdc",
                    Home.own(sql.table()).name(SLOT),
                    slots);
        }
        return !slots.isEmpty();
    }

    private static void requirePrivilege(Statements sql) throws SQLException {
        if (!sql.exists(
                "SELECT WHERE has_table_privilege(?, 'DELETE')", sql.table().sql())) {
            throw new SQLException("The relay may not delete from " + sql.table() + ". Run: GRANT DELETE ON "
                    + sql.table().sql() + " TO "
                    + sql.run("SELECT quote_ident(current_user)").get(0) + ";");
        }
    }

    /**
     * Keeps large rows that were published before the relay began to record dead letters. Such a row may be the only
     * copy of a payload that its dead letter omitted.
     */
    private String exceptEarlierLargeRows(Statements sql) throws SQLException {
        sql.run(
                "UPDATE {outbox_shard} SET letters_since = now(), large_row_bytes = ? WHERE shard = 0 AND letters_since IS NULL",
                maxRecordBytes / 10 * 9);
        String since = "(SELECT letters_since FROM {outbox_shard} WHERE shard = 0)";
        String bytes = "(SELECT large_row_bytes FROM {outbox_shard} WHERE shard = 0)";
        return " AND CASE WHEN published_at >= %1$s THEN true WHEN pg_column_size(event.*) > %2$s THEN false ELSE octet_length(ROW(event.*)::text) <= %2$s END"
                .formatted(since, bytes);
    }

    /** Keeps the rows that dead letters and holds need. */
    private static String exceptListedIn(Statements sql, StoredTable list) throws SQLException {
        if (!list.isReadable()) {
            throw new SQLException(
                    "The relay cannot read " + Home.own(sql.table()).name(list.kind())
                            + ", which lists rows to keep. Apply sql/65_polling.sql with outbox.polling=on.");
        }
        return " AND NOT EXISTS (SELECT FROM {outbox" + list.kind().suffix()
                + "} WHERE event_id = event.id::text OFFSET 0)";
    }
}
