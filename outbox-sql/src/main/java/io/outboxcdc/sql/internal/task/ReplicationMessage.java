package io.outboxcdc.sql.internal.task;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * One message of a replication stream in the pgoutput protocol. Check {@link #kind()}, then call the accessor for that kind.
 * Fields are decoded on demand, so skipping a row costs nothing.
 *
 * @see <a href="https://www.postgresql.org/docs/current/protocol-logicalrep-message-formats.html">Message formats</a>
 */
public final class ReplicationMessage {

    private static final long POSTGRES_EPOCH_MICROS = 946_684_800_000_000L;

    /** WAL data starts with the letter w, its position, the end of the WAL and the server's clock. */
    private static final int HEADER_BYTES = 1 + 3 * Long.BYTES;

    public enum Kind {
        KEEPALIVE,
        BEGIN,
        COMMIT,
        RELATION,
        INSERT,
        UPDATE_OR_DELETE,
        LOGICAL_MESSAGE,
        STREAM_START,
        STREAM_STOP,
        STREAM_COMMIT,
        STREAM_ABORT,
        OTHER
    }

    /** {@code commitStart} is where the transaction's commit record begins, and {@code commitMicros} counts from 1970. */
    public record Transaction(long commitStart, long commitMicros, long id) {}

    /** Where a commit record begins and ends, and its time. */
    public record Commit(Lsn start, Lsn end, Instant time) {}

    public record Relation(String schema, String table, List<String> columns) {}

    public record LogicalMessage(boolean transactional, String prefix, ByteBuffer content) {}

    private final ByteBuffer bytes;
    private final boolean streamed;

    /** @param streamed whether it follows a {@code STREAM_START}, and so begins with the id of its transaction */
    public ReplicationMessage(byte[] copyData, boolean streamed) {
        this.bytes = ByteBuffer.wrap(copyData);
        this.streamed = streamed;
    }

    public ReplicationMessage(byte[] copyData) {
        this(copyData, false);
    }

    /**
     * The command that streams a slot from its confirmed position. The server parses both names as SQL identifiers.
     *
     * @param logicalMessages requires PostgreSQL 14
     */
    public static String startCommand(String slot, String publication, boolean logicalMessages) {
        return "START_REPLICATION SLOT %s LOGICAL 0/0 (proto_version '1', publication_names '%s'%s)"
                .formatted(slot, publication.replace("'", "''"), logicalMessages ? ", messages 'true'" : "");
    }

    /** Like {@link #startCommand}, but the server sends a large transaction in parts, before it has ended. */
    public static String streamCommand(String slot, String publication) {
        return startCommand(slot, publication, true)
                .replaceFirst("proto_version '1'", "proto_version '2', streaming 'on'");
    }

    public Kind kind() {
        if (bytes.get(0) == 'k') {
            return Kind.KEEPALIVE;
        }
        return switch (bytes.get(HEADER_BYTES)) {
            case 'B' -> Kind.BEGIN;
            case 'C' -> Kind.COMMIT;
            case 'R' -> Kind.RELATION;
            case 'I' -> Kind.INSERT;
            case 'U', 'D' -> Kind.UPDATE_OR_DELETE;
            case 'M' -> Kind.LOGICAL_MESSAGE;
            case 'S' -> Kind.STREAM_START;
            case 'E' -> Kind.STREAM_STOP;
            case 'c' -> Kind.STREAM_COMMIT;
            case 'A' -> Kind.STREAM_ABORT;
            default -> Kind.OTHER;
        };
    }

    /** The message's WAL position. A keepalive reports how far the server has decoded. */
    public long position() {
        return bytes.getLong(1);
    }

    public Transaction begin() {
        ByteBuffer data = body();
        return new Transaction(
                data.getLong(), data.getLong() + POSTGRES_EPOCH_MICROS, Integer.toUnsignedLong(data.getInt()));
    }

    public Commit commit() {
        ByteBuffer data = skip(body(), kind() == Kind.STREAM_COMMIT ? Integer.BYTES + 1 : 1);
        return new Commit(
                new Lsn(data.getLong()),
                new Lsn(data.getLong()),
                Instant.EPOCH.plus(data.getLong() + POSTGRES_EPOCH_MICROS, ChronoUnit.MICROS));
    }

    /** The transaction that a {@code STREAM_} message is about, or the subtransaction of a streamed change. */
    public long streamedId() {
        return Integer.toUnsignedLong(bytes.getInt(HEADER_BYTES + 1));
    }

    /** The subtransaction of a {@code STREAM_ABORT}, or the transaction itself. */
    public long abortedId() {
        return Integer.toUnsignedLong(bytes.getInt(HEADER_BYTES + 1 + Integer.BYTES));
    }

    /** The table that is described, or whose row has changed. */
    public int relationId() {
        return body().getInt();
    }

    public Relation relation() {
        ByteBuffer data = skip(body(), Integer.BYTES);
        String schema = string(data);
        String table = string(data);
        List<String> columns = new ArrayList<>();
        // Skips the replica identity, and each column's flags, type and type modifier.
        for (int left = skip(data, 1).getShort(); left > 0; left--) {
            columns.add(string(skip(data, 1)));
            skip(data, 2 * Integer.BYTES);
        }
        return new Relation(schema, table, columns);
    }

    /** Maps column names to values in text form, and omits NULLs. */
    public Map<String, ByteBuffer> insertedRow(Relation relation) {
        // Skips the relation id, the tuple's marker and the number of columns.
        ByteBuffer data = skip(body(), Integer.BYTES + 1 + Short.BYTES);
        Map<String, ByteBuffer> row = new HashMap<>();
        for (String column : relation.columns()) {
            if (data.get() == 't') {
                row.put(column, value(data));
            }
        }
        return row;
    }

    public LogicalMessage logicalMessage() {
        ByteBuffer data = body();
        return new LogicalMessage(data.get() != 0, string(skip(data, Long.BYTES)), value(data));
    }

    private ByteBuffer body() {
        return bytes.duplicate().position(HEADER_BYTES + 1 + (streamed ? Integer.BYTES : 0));
    }

    private static ByteBuffer value(ByteBuffer data) {
        int length = data.getInt();
        ByteBuffer value = data.slice(data.position(), length);
        skip(data, length);
        return value;
    }

    private static String string(ByteBuffer data) {
        int length = 0;
        while (data.get(data.position() + length) != 0) {
            length++;
        }
        String text = UTF_8.decode(data.slice(data.position(), length)).toString();
        skip(data, length + 1);
        return text;
    }

    private static ByteBuffer skip(ByteBuffer data, int bytes) {
        return data.position(data.position() + bytes);
    }
}
