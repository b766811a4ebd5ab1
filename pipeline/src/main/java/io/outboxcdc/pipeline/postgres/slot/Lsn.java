package io.outboxcdc.pipeline.postgres.slot;

import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import org.postgresql.replication.LogSequenceNumber;

import java.util.Optional;

/** A byte position in the write-ahead log. It is never negative in practice. */
public record Lsn(long position) implements Comparable<Lsn> {

    /** Reads PostgreSQL's text form, {@code 16/B374D848}. */
    public static Lsn parse(String text) {
        // The driver turns malformed text into position 0, or truncates it.
        if (!text.matches("\\p{XDigit}{1,8}/\\p{XDigit}{1,8}")) {
            throw new NumberFormatException("Not an LSN such as 16/B374D848: " + text);
        }
        return new Lsn(LogSequenceNumber.valueOf(text).asLong());
    }

    public static Optional<Lsn> confirmed(ReplicationSlot slot) {
        return slot.confirmed().map(position -> new Lsn(position.asLong()));
    }

    public static Optional<Lsn> restart(ReplicationSlot slot) {
        return slot.restart().map(position -> new Lsn(position.asLong()));
    }

    public long minus(Lsn earlier) {
        return position - earlier.position;
    }

    /** Like {@link #minus}, but never negative. */
    public long bytesSince(Lsn earlier) {
        return Math.max(0, minus(earlier));
    }

    public boolean isAfter(Lsn other) {
        return position > other.position;
    }

    @Override
    public int compareTo(Lsn other) {
        return Long.compare(position, other.position);
    }

    /** PostgreSQL's text form. */
    @Override
    public String toString() {
        return LogSequenceNumber.valueOf(position).asString();
    }
}
