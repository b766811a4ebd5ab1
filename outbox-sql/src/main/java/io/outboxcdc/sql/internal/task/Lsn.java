package io.outboxcdc.sql.internal.task;

/** A byte position in the write-ahead log. It is never negative in practice. */
public record Lsn(long position) implements Comparable<Lsn> {

    /** Reads PostgreSQL's text form, {@code 16/B374D848}. */
    public static Lsn parse(String text) {
        if (!text.matches("\\p{XDigit}{1,8}/\\p{XDigit}{1,8}")) {
            throw new NumberFormatException("Not an LSN such as 16/B374D848: " + text);
        }
        String[] halves = text.split("/", 2);
        return new Lsn(Long.parseLong(halves[0], 16) << 32 | Long.parseLong(halves[1], 16));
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
        return "%X/%X".formatted(position >>> 32, position & 0xFFFF_FFFFL);
    }
}
