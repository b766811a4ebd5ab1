package io.outboxcdc.operations.slot;

import io.outboxcdc.pipeline.Poll;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.ReplicationMessage;
import io.outboxcdc.sql.internal.task.ReplicationMessage.Commit;
import io.outboxcdc.sql.internal.task.ReplicationMessage.Kind;
import io.outboxcdc.sql.internal.task.ReplicationMessage.Relation;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyDual;

import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Reads a slot without confirming anything, so the slot stays where it is. No connector can attach to it meanwhile. The server streams
 * a large transaction while it decodes it, since it would otherwise write all of it to its disk, whichever tables it changes.
 */
public final class SlotStream implements AutoCloseable {

    /** The server sends nothing while it decodes unrelated WAL. */
    private static final Duration SILENCE = Duration.ofMinutes(10);

    private static final Duration RELEASE = Duration.ofSeconds(60);
    private static final Duration PAUSE = Duration.ofMillis(5);
    private static final String IS_HELD = "SELECT FROM pg_replication_slots WHERE active_pid = ?::int";

    /** Receives committed changes in commit order. */
    public interface Listener {
        /** The column that {@link Change#text} is taken from. */
        default Optional<String> idColumn(TableName table) throws SQLException {
            return Optional.empty();
        }

        void changed(Change change, long transaction) throws SQLException;

        /** Follows a transaction's changes. Returns whether to read on. */
        default boolean committed(Commit commit) {
            return true;
        }
    }

    /**
     * A change, without its payload.
     *
     * @param table null for a logical message
     * @param text an inserted row's id, or a message's prefix
     */
    public record Change(
            Kind kind, @Nullable TableName table, @Nullable String text) {}

    private final Connection replication;
    private final Connection control;
    private final CopyDual copy;
    private final String sender;
    private final Map<Integer, Relation> relations = new HashMap<>();
    private final Map<Long, StreamedTransaction> open = new HashMap<>();
    private @Nullable StreamedTransaction streamed;
    private @Nullable Long transaction;

    private SlotStream(Connection replication, Connection control, String slot, String publication)
            throws SQLException {
        this.replication = replication;
        this.control = control;
        this.sender = Sql.text(replication, "SELECT pg_backend_pid()");
        this.copy = replication
                .unwrap(PGConnection.class)
                .getCopyAPI()
                .copyDual(ReplicationMessage.streamCommand(TableName.quote(slot), TableName.quote(publication)));
    }

    /** {@code control} is an ordinary connection, which stays open. */
    public static SlotStream open(DatabaseAddress address, Connection control, String slot, String publication)
            throws SQLException {
        Connection replication = RecoverySession.openReplication(address, SILENCE);
        try {
            return new SlotStream(replication, control, slot, publication);
        } catch (SQLException e) {
            replication.close();
            throw e;
        }
    }

    /**
     * Reads all that is committed now, up to a marker transaction, whose commit also flushes earlier asynchronous commits. The control
     * connection must be in auto-commit mode. It emits no message, which the other readers of the database would receive.
     *
     * @return a position that separates what was read from what was not
     */
    public Lsn readToEnd(Listener listener) throws SQLException {
        Lsn end = Lsn.parse(Sql.text(control, "SELECT pg_current_wal_insert_lsn()::text"));
        // Only a transaction that has written WAL flushes it at its commit.
        Sql.execute(control, "CREATE TEMPORARY TABLE outbox_marker () ON COMMIT DROP");
        return read(listener, message -> reaches(end, message));
    }

    /** Like {@link #readToEnd}, but ends inside the marker. Debezium's class must read a commit first, or its offset precedes the slot. */
    public Lsn readToMessage(Listener listener) throws SQLException {
        String marker = "replaying events " + UUID.randomUUID();
        Lsn position = Lsn.parse(Sql.text(
                control, "SELECT pg_logical_emit_message(true, ?, ?::text)::text", SlotDatabase.LOG_PREFIX, marker));
        read(
                listener,
                message -> message.kind() == Kind.LOGICAL_MESSAGE
                        && message.logicalMessage().content().equals(UTF_8.encode(marker)));
        return position;
    }

    /** Reads at least to a flushed position, or fails with an {@link SQLTimeoutException}. It writes nothing. */
    public void readTo(Lsn end, Duration limit, Listener listener) throws SQLException {
        long deadline = System.nanoTime() + limit.toNanos();
        RecoverySession.setTimeout(replication, limit);
        try {
            read(listener, message -> reaches(end, message) || System.nanoTime() - deadline >= 0);
        } catch (SQLException e) {
            if (System.nanoTime() - deadline < 0) {
                throw e;
            }
        }
        if (System.nanoTime() - deadline >= 0) {
            throw new SQLTimeoutException("reading it took longer than " + limit.toSeconds() + "s");
        }
    }

    /** An idle WAL sender sends a keepalive by itself. */
    private boolean reaches(Lsn end, ReplicationMessage message) {
        return switch (message.kind()) {
            case COMMIT, STREAM_COMMIT, KEEPALIVE -> transaction == null && message.position() >= end.position();
            default -> false;
        };
    }

    private Lsn read(Listener listener, Predicate<ReplicationMessage> isLast) throws SQLException {
        while (true) {
            byte[] data = copy.readFromCopy();
            if (data == null) {
                throw new SQLException("The server ended the replication stream.");
            }
            ReplicationMessage message = new ReplicationMessage(data, streamed != null);
            if (!take(message, listener) || isLast.test(message)) {
                return new Lsn(message.position());
            }
        }
    }

    private boolean take(ReplicationMessage message, Listener listener) throws SQLException {
        switch (message.kind()) {
            case BEGIN -> transaction = message.begin().id();
            case COMMIT -> {
                transaction = null;
                return listener.committed(message.commit());
            }
            case STREAM_START -> streamed = open.computeIfAbsent(message.streamedId(), StreamedTransaction::new);
            case STREAM_STOP -> streamed = null;
            case STREAM_ABORT -> {
                StreamedTransaction aborted = open.get(message.streamedId());
                if (aborted != null && aborted.abort(message.abortedId())) {
                    open.remove(message.streamedId());
                }
            }
            case STREAM_COMMIT -> {
                try (StreamedTransaction committed =
                        open.computeIfAbsent(message.streamedId(), StreamedTransaction::new)) {
                    open.remove(message.streamedId());
                    relations.putAll(committed.relations());
                    committed.reportTo(listener);
                }
                return listener.committed(message.commit());
            }
            case RELATION -> relations().put(message.relationId(), message.relation());
            case INSERT, UPDATE_OR_DELETE, LOGICAL_MESSAGE -> {
                if (streamed != null) {
                    streamed.add(message.streamedId(), change(message, listener));
                } else {
                    listener.changed(change(message, listener), Objects.requireNonNullElse(transaction, 0L));
                }
            }
            default -> {}
        }
        return true;
    }

    private Change change(ReplicationMessage message, Listener listener) throws SQLException {
        if (message.kind() == Kind.LOGICAL_MESSAGE) {
            return new Change(message.kind(), null, message.logicalMessage().prefix());
        }
        Relation relation = Objects.requireNonNull(
                relations().get(message.relationId()), "pgoutput describes a table before its first change");
        TableName table = new TableName(relation.schema(), relation.table());
        Optional<String> column = message.kind() == Kind.INSERT ? listener.idColumn(table) : Optional.empty();
        ByteBuffer id = column.isPresent() ? message.insertedRow(relation).get(column.get()) : null;
        return new Change(
                message.kind(), table, id == null ? null : UTF_8.decode(id).toString());
    }

    /** An open transaction can have changed a table's columns. */
    private Map<Integer, Relation> relations() {
        return streamed == null ? relations : streamed.relations();
    }

    /** Closes the connection at once, from any thread. An orderly close would first receive the rest of the current transaction. */
    public void abort() throws SQLException {
        replication.abort(Runnable::run);
    }

    /** Waits until the server has noticed, so that the slot is free afterwards. */
    @Override
    public void close() throws SQLException {
        abort();
        for (StreamedTransaction each : open.values()) {
            each.close();
        }
        try {
            Poll.until(() -> Sql.hasRows(control, IS_HELD, sender), held -> !held, RELEASE, PAUSE);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
