package io.outboxcdc.relay.database;

import io.outboxcdc.relay.core.BatchNote;
import io.outboxcdc.relay.core.Letter;
import io.outboxcdc.sql.internal.task.store.Home;

import java.sql.SQLException;
import java.util.List;

/** Records a batch's dead letters in the database before Kafka commits them. */
public record LetterRows(Statements sql, int shard) {

    /** Exempts the rows from retention, and stores the batch's note. */
    public void announce(List<Letter> letters, BatchNote note) throws SQLException {
        Object ids = letters.stream().map(letter -> letter.row().id()).toArray(String[]::new);
        sql.run("SELECT {outbox_keep_rows}(?::text[])", ids);
        for (Letter letter : letters) {
            if (letter.omitsValue() && canCopyRows()) {
                sql.run("SELECT {outbox_keep_only_copy}(?)", letter.row().id());
            }
        }
        sql.run("UPDATE {outbox_shard} SET letter_batch = ? WHERE shard = ?", note.text(), shard);
    }

    /** The function is part of the maintenance script, and finds a row by the shipped table's id. */
    private boolean canCopyRows() throws SQLException {
        return sql.exists(
                "SELECT FROM pg_attribute WHERE attrelid = ?::regclass AND attname = 'id' AND atttypid = 'uuid'::regtype"
                        + " AND has_function_privilege(to_regproc(?), 'EXECUTE')",
                sql.table().sql(),
                Home.own(sql.table()).sql("keep_only_copy"));
    }

    /**
     * Whether this database recorded the batch. The note's digest cannot prove that once a redrive has replaced one of
     * its rows, which is possible as soon as Kafka has the dead letter.
     */
    public boolean wasAnnounced(BatchNote note) throws SQLException {
        return sql.exists("SELECT FROM {outbox_shard} WHERE shard = ? AND letter_batch = ?", shard, note.text());
    }
}
