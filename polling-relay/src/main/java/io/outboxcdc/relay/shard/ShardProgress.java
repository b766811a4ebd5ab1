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

/**
 * Keeps a shard's rows in step with Kafka, although the two share no transaction. Each numbered batch goes through three stages:
 *
 * <ol>
 *   <li>{@link #prepare} stores its dead letters, and returns a {@link BatchNote} that lists its events.
 *   <li>The caller commits the events to Kafka. In a Kafka transaction, that includes the note.
 *   <li>{@link #mark} marks the rows as published, and stores the batch's number.
 * </ol>
 *
 * <p>After a crash between the last two, {@link #recover} completes the batch from Kafka's note, so that it is not published twice.
 * A <em>fenced</em> transaction fails if this instance has lost the shard's lease, and prevents a takeover while it runs.
 * Not thread-safe.
 */
final class ShardProgress {

    private static final Logger LOG = LoggerFactory.getLogger(ShardProgress.class);

    private final Statements sql;
    private final Lease lease;
    private final ShardRows rows;
    private final LetterRows letterRows;
    private final Holds holds;
    private long lastMarked; // the number of the last batch that was marked as published

    ShardProgress(Statements sql, Lease lease, ShardRows rows, Holds holds, long lastMarked) {
        this.sql = sql;
        this.lease = lease;
        this.rows = rows;
        this.letterRows = new LetterRows(sql, lease.shard());
        this.holds = holds;
        this.lastMarked = lastMarked;
    }

    /**
     * Creates the batch's note. A batch with dead letters is also <em>announced</em>: their rows are exempted from retention, and the
     * note is stored in the database. A redrive can replace such a row, and the shard's next owner could then not recognize the
     * batch by its event ids.
     *
     * @param holdAggregates whether a dead letter makes the later events of its aggregate wait
     */
    BatchNote prepare(Batch.Part part, boolean holdAggregates) throws SQLException {
        BatchNote note = BatchNote.of(lastMarked + 1, part.rows());
        List<Letter> letters = part.letters();
        if (letters.isEmpty()) {
            return note;
        }
        return sql.fenced(lease, () -> {
            letterRows.announce(letters, note);
            if (holdAggregates) {
                holds.hold(letters);
            }
            return note;
        });
    }

    /**
     * Stores the holds of dead letters that failed or were postponed. While such a row waits for its retry, it blocks only events
     * with the same aggregate type. If that type is the invalid value, later events with the correct type would overtake it.
     */
    void holdUnpublished(List<Letter> letters) throws SQLException {
        if (!letters.isEmpty()) {
            sql.fenced(lease, () -> {
                holds.hold(letters);
                return letters;
            });
        }
    }

    /** Marks the rows of a batch that Kafka has committed. Fails if they are not all there, unless a redrive explains that. */
    void mark(BatchNote note) throws SQLException {
        int marked = holds.mark(rows, note);
        if (marked != note.seqs().size() && !isMarkedDespiteRedrive(note)) {
            throw new SQLException("Batch " + note.number() + " of shard " + lease.shard() + " has "
                    + note.seqs().size() + " events, but " + marked
                    + " were marked as published: another instance marked the batch, or rows were changed manually.");
        }
        lastMarked = note.number();
    }

    /**
     * Marks Kafka's last batch as published if the previous session did not, and returns the number of marked events.
     */
    int recover(BatchNote note) throws SQLException {
        boolean alreadyMarked = note.number() == lastMarked;
        if (alreadyMarked) {
            return 0;
        }
        boolean isNextBatch = note.number() == lastMarked + 1;
        if (isNextBatch) {
            List<String> unmarked = rows.unmarked(note);
            if (isOfThisDatabase(note, unmarked)) {
                mark(note);
                return unmarked.size();
            }
        }
        ignoreUnrelated(note);
        return 0;
    }

    /** Kafka's batch does not continue this database's batches, so the unmarked rows are published again. */
    private void ignoreUnrelated(BatchNote note) throws SQLException {
        if (!isAt(lastMarked)) {
            // Continuing would reuse a batch number, and the next batch would appear to be marked already.
            throw new SQLException("The previous session has just marked its last batch");
        }
        LOG.warn(
                "Shard {}: Kafka's last batch {} does not follow the database's last batch {}, or has different"
                        + " events. Either was restored, replaced or copied, or the relay has run without"
                        + " transactions. Unmarked events will be published.",
                lease.shard(),
                note.number(),
                lastMarked);
    }

    /**
     * Whether Kafka's batch has these rows, and not those of a restored or copied database. The ids show that, unless a redrive has
     * replaced one of the rows. That needs a dead letter, and {@link #prepare} has then stored the note itself.
     */
    private boolean isOfThisDatabase(BatchNote note, List<String> unmarkedIds) throws SQLException {
        boolean sameEvents = unmarkedIds.size() == note.seqs().size() && BatchNote.digest(unmarkedIds) == note.digest();
        return sameEvents || letterRows.wasAnnounced(note);
    }

    /** A redrive can replace a row as soon as Kafka has its dead letter, so a batch with dead letters may have fewer rows to mark. */
    private boolean isMarkedDespiteRedrive(BatchNote note) throws SQLException {
        return letterRows.wasAnnounced(note) && isAt(note.number());
    }

    /** Whether this relay still has the shard's lease, and the database's last batch is that one. */
    private boolean isAt(long batch) throws SQLException {
        return ShardTable.batchIfLeased(sql.connection(), sql.table(), lease).equals(OptionalLong.of(batch));
    }
}
