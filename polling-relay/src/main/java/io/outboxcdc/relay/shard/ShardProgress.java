package io.outboxcdc.relay.shard;

import io.outboxcdc.relay.core.BatchNote;
import io.outboxcdc.relay.core.Letter;
import io.outboxcdc.relay.database.Lease;
import io.outboxcdc.relay.database.LetterRows;
import io.outboxcdc.relay.database.ShardRows;
import io.outboxcdc.relay.database.ShardTable;
import io.outboxcdc.relay.database.Statements;
import io.outboxcdc.relay.hold.Holds;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.SQLException;
import java.util.List;
import java.util.OptionalLong;

/** Records each batch in the database, before and after Kafka commits it. Not thread-safe. */
final class ShardProgress {

    private static final Logger LOG = LoggerFactory.getLogger(ShardProgress.class);

    private final Statements sql;
    private final Lease lease;
    private final ShardRows rows;
    private final LetterRows letterRows;
    private final Holds holds;
    private long number;

    /** {@code number} identifies the last batch that was marked as published. */
    ShardProgress(Statements sql, Lease lease, ShardRows rows, Holds holds, long number) {
        this.sql = sql;
        this.lease = lease;
        this.rows = rows;
        this.letterRows = new LetterRows(sql, lease.shard());
        this.holds = holds;
        this.number = number;
    }

    /**
     * Creates the batch's note. It stores the dead letters first, because the note does not identify them to the
     * shard's next owner.
     */
    BatchNote prepare(Batch.Part part, boolean holding) throws SQLException {
        BatchNote note = BatchNote.of(number + 1, part.rows());
        List<Letter> letters = part.letters();
        if (letters.isEmpty()) {
            return note;
        }
        return sql.fenced(lease, () -> {
            letterRows.announce(letters, note);
            if (holding) {
                holds.hold(letters);
            }
            return note;
        });
    }

    /**
     * Stores the holds of dead letters that Kafka rejected. The retry backoff alone blocks only the row's own aggregate
     * type, which may be the invalid value.
     */
    void holdUnpublished(List<Letter> letters) throws SQLException {
        if (!letters.isEmpty()) {
            sql.fenced(lease, () -> {
                holds.hold(letters);
                return letters;
            });
        }
    }

    void mark(BatchNote note) throws SQLException {
        int marked = holds.mark(rows, note);
        if (marked != note.seqs().size() && !(letterRows.wasAnnounced(note) && isAt(note.number()))) {
            throw new SQLException("Batch " + note.number() + " of shard " + lease.shard() + " has "
                    + note.seqs().size() + " events, but " + marked
                    + " were marked as published: another instance marked the batch, or rows were changed manually.");
        }
        number = note.number();
    }

    /**
     * Marks Kafka's last batch as published if the previous session did not, and returns the number of marked events.
     */
    int recover(BatchNote note) throws SQLException {
        if (note.number() == number) {
            return 0;
        }
        if (note.number() == number + 1) {
            List<String> unmarked = rows.unmarked(note);
            if ((unmarked.size() == note.seqs().size() && BatchNote.digest(unmarked) == note.digest())
                    || letterRows.wasAnnounced(note)) {
                mark(note);
                return unmarked.size();
            }
        }
        if (!isAt(number)) {
            // Continuing would reuse a batch number, and the next batch would appear to be marked already.
            throw new SQLException("The previous session has just marked its last batch");
        }
        LOG.warn(
                "Shard {}: Kafka's last batch {} does not follow the database's last batch {}, or has different"
                        + " events. Either was restored, replaced or copied, or the relay has run without"
                        + " transactions. Unmarked events will be published.",
                lease.shard(),
                note.number(),
                number);
        return 0;
    }

    private boolean isAt(long batch) throws SQLException {
        return ShardTable.batchIfLeased(sql.connection(), sql.table(), lease).equals(OptionalLong.of(batch));
    }
}
