package io.outboxcdc.operations.slot;

import io.outboxcdc.admin.internal.jdbc.DatabaseAddress;
import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.internal.state.Lsn;
import io.outboxcdc.admin.model.TableId;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyDual;

import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Reads a slot without confirming anything, so the slot stays where it is. No connector can attach to it meanwhile.
 *
 * @see <a href="https://www.postgresql.org/docs/current/protocol-logicalrep-message-formats.html">Message formats</a>
 */
final class SlotStream implements AutoCloseable {
    /** The server sends nothing while it decodes unrelated WAL. */
    private static final Duration SILENCE = Duration.ofMinutes(10);

    private static final int WAL_DATA_HEADER_BYTES = 25;

    record Relation(TableId table, List<String> columns) {}

    /** Receives committed changes in commit order. */
    interface Listener {
        /** The row maps column names to values in text form, and omits NULLs. */
        void inserted(TableId table, Map<String, ByteBuffer> row, long transaction) throws SQLException;

        void updatedOrDeleted(TableId table) throws SQLException;

        void message(String prefix);
    }

    private final Connection replication;
    private final Connection control;
    private final CopyDual copy;
    private final Map<Integer, Relation> relations = new HashMap<>();
    private long transaction;

    /** Closing the stream closes {@code replication}. {@code control} is an ordinary connection in auto-commit mode. */
    private SlotStream(Connection replication, Connection control, CopyDual copy) {
        this.replication = replication;
        this.control = control;
        this.copy = copy;
    }

    static SlotStream open(DatabaseAddress address, Connection control, String slot, String publication)
            throws SQLException {
        Connection replication = RecoverySession.openReplication(address, SILENCE);
        try {
            String start =
                    "START_REPLICATION SLOT %s LOGICAL 0/0 (proto_version '1', messages 'true', publication_names '%s')"
                            .formatted(
                                    TableId.quote(slot),
                                    TableId.quote(publication).replace("'", "''"));
            return new SlotStream(
                    replication,
                    control,
                    replication.unwrap(PGConnection.class).getCopyAPI().copyDual(start));
        } catch (SQLException e) {
            replication.close();
            throw e;
        }
    }

    /**
     * Reads all that is committed now, up to a marker transaction, whose commit also flushes earlier asynchronous commits.
     *
     * @return a position inside the marker transaction. A connector that starts there reads that commit first, so its offset is
     *     never before the slot.
     */
    Lsn readToEnd(Listener listener) throws SQLException {
        String marker = "replaying events " + UUID.randomUUID();
        Lsn position = Lsn.parse(Sql.text(
                control, "SELECT pg_logical_emit_message(true, ?, ?::text)::text", SlotDatabase.LOG_PREFIX, marker));
        while (true) {
            ByteBuffer data = next();
            switch (data.get()) {
                case 'B' ->
                    transaction =
                            Integer.toUnsignedLong(skip(data, 2 * Long.BYTES).getInt());
                case 'R' -> relations.put(data.getInt(), readRelation(data));
                case 'I' -> readInsert(data, listener);
                case 'U', 'D' -> listener.updatedOrDeleted(relation(data).table());
                case 'M' -> {
                    String prefix = string(skip(data, 1 + Long.BYTES));
                    if (value(data).equals(UTF_8.encode(marker))) {
                        return position;
                    }
                    listener.message(prefix);
                }
                default -> {}
            }
        }
    }

    /** May be called from any thread. An orderly end would first receive the rest of the current transaction. */
    void abort() throws SQLException {
        replication.abort(Runnable::run);
    }

    @Override
    public void close() throws SQLException {
        abort();
    }

    private ByteBuffer next() throws SQLException {
        while (true) {
            byte[] message = copy.readFromCopy();
            if (message == null) {
                throw new SQLException("The server ended the replication stream.");
            }
            if (message[0] == 'w') {
                return skip(ByteBuffer.wrap(message), WAL_DATA_HEADER_BYTES);
            }
        }
    }

    private static Relation readRelation(ByteBuffer data) {
        TableId table = new TableId(string(data), string(data));
        List<String> columns = new ArrayList<>();
        for (int left = skip(data, 1).getShort(); left > 0; left--) {
            columns.add(string(skip(data, 1)));
            skip(data, 2 * Integer.BYTES);
        }
        return new Relation(table, columns);
    }

    private void readInsert(ByteBuffer data, Listener listener) throws SQLException {
        Relation relation = relation(data);
        skip(data, 1 + Short.BYTES);
        Map<String, ByteBuffer> row = new HashMap<>();
        for (String column : relation.columns()) {
            if (data.get() == 't') {
                row.put(column, value(data));
            }
        }
        listener.inserted(relation.table(), row, transaction);
    }

    private Relation relation(ByteBuffer data) {
        return Objects.requireNonNull(
                relations.get(data.getInt()), "pgoutput describes a table before its first change");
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
