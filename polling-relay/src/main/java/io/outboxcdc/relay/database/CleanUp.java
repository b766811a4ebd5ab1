package io.outboxcdc.relay.database;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

/** Removes events that were published long ago, in small transactions. Several instances may do it at once. */
public final class CleanUp {

    private final Database database;
    private final Duration retention;
    private final int batchRows;

    public CleanUp(Database database, Duration retention, int batchRows) {
        this.database = database;
        this.retention = retention;
        this.batchRows = batchRows;
    }

    /** Removes one batch of what is old enough, and returns how many there were. */
    public int run() throws SQLException {
        try (Connection connection = database.connect()) {
            Statements sql = new Statements(connection, database.table());
            String unneeded = notListed(sql, "kept_row", "kept_at") + notListed(sql, "held", "hold_key");
            // created_at has the index; a row that waited long is kept for the retention from its publication on.
            return sql.run("""
                    DELETE FROM {outbox} WHERE ctid = ANY (ARRAY(
                        SELECT ctid FROM {outbox} AS event
                        WHERE created_at < now() - ? * interval '1 millisecond'
                            AND published_at < now() - ? * interval '1 millisecond'%s
                        ORDER BY created_at LIMIT ? FOR UPDATE SKIP LOCKED))
                    RETURNING 1""".formatted(unneeded), retention.toMillis(), retention.toMillis(), batchRows)
                    .size();
        }
    }

    /** Spares the rows that dead letters and holds need. Older SQL lacks these tables. */
    private static String notListed(Statements sql, String suffix, String marker) throws SQLException {
        if (!sql.has(suffix, marker)) {
            return "";
        }
        if (!sql.may("SELECT", suffix)) {
            throw new SQLException("The relay cannot read " + sql.table().related(suffix)
                    + ", which lists rows to keep. Apply sql/65_polling.sql with outbox.polling=on.");
        }
        return " AND NOT EXISTS (SELECT FROM {outbox_" + suffix + "} WHERE event_id = event.id::text OFFSET 0)";
    }

    /** How many a full batch has: then there may be more. */
    public int batchRows() {
        return batchRows;
    }
}
