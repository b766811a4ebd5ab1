package io.outboxcdc.operations.recovery;

import io.outboxcdc.operations.slot.RecoverySession;
import io.outboxcdc.operations.slot.SlotDatabase;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.ReplicationMessage;
import io.outboxcdc.sql.internal.task.ReplicationMessage.Kind;
import io.outboxcdc.sql.internal.task.ReplicationMessage.Relation;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyDual;

import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Reads a slot without confirming anything, so the slot stays where it is. No connector can attach to it meanwhile.
 */
final class SlotStream implements AutoCloseable {
    /** How long the stream may be silent. The server sends nothing while it decodes unrelated WAL. */
    private static final Duration SILENCE = Duration.ofMinutes(10);

    /** Receives committed changes in commit order. */
    interface Listener {
        /** The row maps column names to values in text form, and omits NULLs. */
        void inserted(TableName table, Map<String, ByteBuffer> row, long transaction) throws SQLException;

        void updatedOrDeleted(TableName table) throws SQLException;

        void message(String prefix);
    }

    private final Connection replication;
    private final Connection control;
    private final CopyDual copy;
    private final Map<Integer, Relation> relations = new HashMap<>();
    private final boolean marksWithMessage;
    private long transaction;

    /** Closing the stream closes {@code replication}. {@code control} is an ordinary connection in auto-commit mode. */
    private SlotStream(Connection replication, Connection control, CopyDual copy, boolean marksWithMessage) {
        this.marksWithMessage = marksWithMessage;
        this.replication = replication;
        this.control = control;
        this.copy = copy;
    }

    static SlotStream open(
            DatabaseAddress address, Connection control, String slot, String publication, boolean marksWithMessage)
            throws SQLException {
        Connection replication = RecoverySession.openReplication(address, SILENCE);
        try {
            String start = ReplicationMessage.startCommand(TableName.quote(slot), TableName.quote(publication), true);
            return new SlotStream(
                    replication,
                    control,
                    replication.unwrap(PGConnection.class).getCopyAPI().copyDual(start),
                    marksWithMessage);
        } catch (SQLException e) {
            replication.close();
            throw e;
        }
    }

    /**
     * Reads all that is committed now, up to a marker transaction, whose commit also flushes earlier asynchronous commits.
     *
     * @return a position that separates what was read from what was not
     */
    Lsn readToEnd(Listener listener) throws SQLException {
        return marksWithMessage ? readToMessage(listener) : readToKeepalive(listener);
    }

    /** Debezium's class must read a commit first, or its offset would be before the slot. So this ends inside the marker. */
    private Lsn readToMessage(Listener listener) throws SQLException {
        String marker = "replaying events " + UUID.randomUUID();
        Lsn position = Lsn.parse(Sql.text(
                control, "SELECT pg_logical_emit_message(true, ?, ?::text)::text", SlotDatabase.LOG_PREFIX, marker));
        while (true) {
            ReplicationMessage message = next();
            if (message.kind() == Kind.LOGICAL_MESSAGE
                    && message.logicalMessage().content().equals(UTF_8.encode(marker))) {
                return position;
            }
            report(message, listener);
        }
    }

    /** Emits no message, which the other readers of the database would receive. An idle WAL sender sends a keepalive by itself. */
    private Lsn readToKeepalive(Listener listener) throws SQLException {
        long end = Sql.number(control, "SELECT pg_current_wal_insert_lsn() - '0/0'");
        // Only a transaction that has written WAL flushes it at its commit.
        Sql.execute(control, "CREATE TEMPORARY TABLE outbox_marker () ON COMMIT DROP");
        boolean inTransaction = false;
        while (true) {
            ReplicationMessage message = next();
            report(message, listener);
            Kind kind = message.kind();
            inTransaction = kind == Kind.BEGIN || (inTransaction && kind != Kind.COMMIT);
            if (!inTransaction && (kind == Kind.COMMIT || kind == Kind.KEEPALIVE) && message.position() >= end) {
                return new Lsn(message.position());
            }
        }
    }

    private void report(ReplicationMessage message, Listener listener) throws SQLException {
        switch (message.kind()) {
            case BEGIN -> transaction = message.begin().id();
            case RELATION -> relations.put(message.relationId(), message.relation());
            case INSERT -> listener.inserted(table(message), message.insertedRow(relation(message)), transaction);
            case UPDATE_OR_DELETE -> listener.updatedOrDeleted(table(message));
            case LOGICAL_MESSAGE -> listener.message(message.logicalMessage().prefix());
            default -> {}
        }
    }

    /** Closes the connection at once, from any thread. An orderly close would first receive the rest of the current transaction. */
    void abort() throws SQLException {
        replication.abort(Runnable::run);
    }

    @Override
    public void close() throws SQLException {
        abort();
    }

    private ReplicationMessage next() throws SQLException {
        byte[] message = copy.readFromCopy();
        if (message == null) {
            throw new SQLException("The server ended the replication stream.");
        }
        return new ReplicationMessage(message);
    }

    private TableName table(ReplicationMessage change) {
        Relation relation = relation(change);
        return new TableName(relation.schema(), relation.table());
    }

    private Relation relation(ReplicationMessage change) {
        return Objects.requireNonNull(
                relations.get(change.relationId()), "pgoutput describes a table before its first change");
    }
}
