package io.outboxcdc.relay.database;

import io.outboxcdc.relay.core.BatchNote;
import io.outboxcdc.relay.core.Letter;

import java.sql.SQLException;
import java.util.List;

/** Records a batch's dead letters in the database before Kafka commits them. */
public record LetterRows(Statements sql, int shard) {

    /** Exempts the rows from retention, and stores the batch's note. */
    public void announce(List<Letter> letters, BatchNote note) throws SQLException {
        Object ids = letters.stream().map(letter -> letter.row().id()).toArray(String[]::new);
        sql.run("SELECT {outbox_keep_rows}(?::text[])", ids);
        sql.run("UPDATE {outbox_shard} SET letter_batch = ? WHERE shard = ?", note.text(), shard);
    }

    /**
     * Whether this database recorded the batch. The note's digest cannot prove that once a redrive has replaced one of
     * its rows, which is possible as soon as Kafka has the dead letter.
     */
    public boolean wasAnnounced(BatchNote note) throws SQLException {
        return sql.exists("SELECT FROM {outbox_shard} WHERE shard = ? AND letter_batch = ?", shard, note.text());
    }
}
