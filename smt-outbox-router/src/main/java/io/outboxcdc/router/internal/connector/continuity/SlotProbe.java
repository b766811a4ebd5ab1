package io.outboxcdc.router.internal.connector.continuity;

import io.outboxcdc.sql.internal.task.ReplicationMessage;
import io.outboxcdc.sql.internal.task.ReplicationMessage.Kind;
import io.outboxcdc.sql.internal.task.ReplicationMessage.Transaction;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyDual;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * Reads a slot without confirming anything; the connection cannot be reused afterwards. It uses the copy protocol because the
 * driver's replication stream can confirm positions by itself.
 */
final class SlotProbe implements SlotOutline {

    private static final int STATUS_UPDATE_BYTES = 34;
    private static final long PING_NANOS = Duration.ofMillis(500).toNanos();
    private static final long PAUSE_NANOS = Duration.ofMillis(2).toNanos();

    /** A busy WAL sender still answers after half of {@code wal_sender_timeout}. */
    private static final Duration MIN_SILENCE = Duration.ofSeconds(60);

    private final Session session;
    private final String slot;
    private final String publication;
    private @Nullable CopyDual stream;
    private long silenceNanos;
    private long pingedNanos;
    private long decoded;

    SlotProbe(Session session, String slot, String publication) {
        this.session = session;
        this.slot = slot;
        this.publication = publication;
    }

    boolean wasUsed() {
        return stream != null;
    }

    @Override
    public Optional<Mark> next(long upTo) throws SQLException {
        while (decoded < upTo) {
            ReplicationMessage message = read();
            Kind kind = message.kind();
            if (kind == Kind.KEEPALIVE) {
                decoded = message.position();
            } else if (kind == Kind.BEGIN) {
                Transaction begun = message.begin();
                return Optional.of(new Begin(begun.commitStart(), begun.id(), begun.commitMicros()));
            } else if (kind == Kind.COMMIT
                    || (kind == Kind.LOGICAL_MESSAGE
                            && !message.logicalMessage().transactional())) {
                return Optional.of(new End(message.position()));
            }
        }
        return Optional.empty();
    }

    /**
     * Whether a slot at {@code from} has a change that one at {@code to} lacks. Transactions alone do not tell, because PostgreSQL 14
     * also sends empty ones.
     */
    boolean hasChange(long from, long to, boolean countsMessages) throws SQLException {
        long commitStart = 0;
        while (decoded < to && commitStart < to) {
            ReplicationMessage message = read();
            Kind kind = message.kind();
            if (kind == Kind.KEEPALIVE) {
                decoded = message.position();
            } else if (kind == Kind.BEGIN) {
                commitStart = message.begin().commitStart();
            } else if (kind == Kind.LOGICAL_MESSAGE) {
                // The position of a message outside a transaction is where it ends.
                long position = message.logicalMessage().transactional() ? commitStart : message.position() - 1;
                if (countsMessages && position >= from && position < to) {
                    return true;
                }
            } else if (kind != Kind.COMMIT && commitStart >= from) {
                return true;
            }
        }
        return false;
    }

    private ReplicationMessage read() throws SQLException {
        CopyDual copy = stream == null ? open() : stream;
        long since = System.nanoTime();
        while (copy.isActive()
                && System.nanoTime() - since < silenceNanos
                && !Thread.currentThread().isInterrupted()) {
            if (System.nanoTime() - pingedNanos > PING_NANOS) {
                ping(copy);
            }
            byte[] message = copy.readFromCopy(false);
            if (message != null) {
                return new ReplicationMessage(message);
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        throw new SQLException("The server stopped streaming slot " + slot, "08006");
    }

    /** A status update without positions, which asks how far the server has decoded. */
    private void ping(CopyDual copy) throws SQLException {
        byte[] status = new byte[STATUS_UPDATE_BYTES];
        status[0] = 'r';
        status[status.length - 1] = 1;
        copy.writeToCopy(status, 0, status.length);
        copy.flushCopy();
        pingedNanos = System.nanoTime();
    }

    private CopyDual open() throws SQLException {
        long timeoutMillis =
                session.one("SELECT setting FROM pg_settings WHERE name = 'wal_sender_timeout'", row -> row.getLong(1));
        silenceNanos = timeoutMillis == 0
                ? Long.MAX_VALUE
                : Math.max(
                        MIN_SILENCE.toNanos(), Duration.ofMillis(timeoutMillis).toNanos());
        PGConnection postgres = session.jdbc().unwrap(PGConnection.class);
        boolean hasMessages = session.jdbc().getMetaData().getDatabaseMajorVersion() >= 14;
        pingedNanos = System.nanoTime();
        stream = postgres.getCopyAPI()
                .copyDual(ReplicationMessage.startCommand(postgres.escapeIdentifier(slot), publication, hasMessages));
        return stream;
    }
}
