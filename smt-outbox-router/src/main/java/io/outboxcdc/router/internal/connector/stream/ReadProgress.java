package io.outboxcdc.router.internal.connector.stream;

import io.debezium.connector.postgresql.connection.ReplicationMessage.Operation;
import io.outboxcdc.router.internal.connector.offset.QuietRange;

import java.sql.SQLException;
import java.util.Arrays;

/**
 * Tracks what Debezium has received from one slot, and recognizes what the server repeats after a reconnection. For use by the
 * reader's thread, except for {@link #quiet}.
 */
@SuppressWarnings("EnumOrdinal") // indexes counters that are never stored
final class ReadProgress {

    /** The messages of the open transaction, by operation, because a row and a logical message at one LSN come in either order. */
    private final long[] received = new long[Operation.values().length];

    private final long[] repeated = new long[received.length];
    private volatile QuietRange quiet;
    private long lastEnd;
    private long receivedTransaction;
    private boolean partlyReceived;
    private boolean inTransaction;
    private boolean beforeLastEnd;

    ReadProgress(long start) {
        lastEnd = start;
        quiet = new QuietRange(start, start);
    }

    /** The latest range that a keepalive has shown to be quiet. */
    QuietRange quiet() {
        return quiet;
    }

    /** Everything that was committed before this position has been received. */
    long position() {
        return Math.max(lastEnd, quiet.until());
    }

    /** To be called with the driver's last received LSN when no message is pending. Between transactions, that is a keepalive's. */
    void idleAt(long lsn) {
        if (!inTransaction && !partlyReceived && !beforeLastEnd && lsn > position()) {
            quiet = new QuietRange(lastEnd, lsn);
        }
    }

    /** The server now sends everything that was committed from this position on, which is at most {@link #position}. */
    void reconnectedAt(long from) {
        beforeLastEnd = from < lastEnd;
        inTransaction = false;
        System.arraycopy(received, 0, repeated, 0, received.length);
    }

    /**
     * Counts a message, and returns whether it is new.
     *
     * @throws SQLException if the server does not repeat what it sent before
     */
    boolean isNew(Operation operation, long lsn, long transaction) throws SQLException {
        boolean ends = operation == Operation.COMMIT || (operation == Operation.MESSAGE && !inTransaction);
        boolean first = !inTransaction;
        inTransaction = !ends;
        if (beforeLastEnd) {
            require(!ends || lsn <= lastEnd);
            beforeLastEnd = !ends || lsn < lastEnd;
            return false;
        }
        if (first) {
            require(!partlyReceived || (operation == Operation.BEGIN && transaction == receivedTransaction));
            receivedTransaction = transaction;
        }
        partlyReceived = !ends;
        if (ends) {
            for (long missing : repeated) {
                require(missing == 0);
            }
            Arrays.fill(received, 0);
            lastEnd = lsn;
        } else if (repeated[operation.ordinal()] > 0) {
            repeated[operation.ordinal()]--;
            return false;
        } else {
            received[operation.ordinal()]++;
        }
        return true;
    }

    private static void require(boolean sameStream) throws SQLException {
        if (!sameStream) {
            throw new SQLException("The slot sent other changes after a reconnection than before it.", "08006");
        }
    }
}
