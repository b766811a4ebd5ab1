package io.outboxcdc.bench.pipeline;

import io.outboxcdc.stack.PostgresAddress;
import org.postgresql.PGConnection;
import org.postgresql.replication.PGReplicationStream;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;

/** Reads pgoutput's messages straight from a slot. */
final class SlotFeed implements Feed {

    /** The relation id, tuple marker and column count of an Insert message. */
    private static final int INSERT_HEADER_BYTES = 7;

    private static final int COLUMNS_BEFORE_AGGREGATE_ID = 2;
    private static final long READ_NANOS = 1_000_000;

    private final Connection connection;
    private final PGReplicationStream stream;
    private final boolean draining;
    private long firstReadMillis;
    private long resumedNanos = System.nanoTime();

    SlotFeed(PostgresAddress database, String slot, boolean draining) throws SQLException {
        this.draining = draining;
        connection = DriverManager.getConnection(
                database.jdbcUrl() + "&replication=database&assumeMinServerVersion=14&preferQueryMode=simple");
        stream = connection
                .unwrap(PGConnection.class)
                .getReplicationAPI()
                .replicationStream()
                .logical()
                .withSlotName(slot)
                .withSlotOption("proto_version", 1)
                .withSlotOption("publication_names", "outbox")
                .start();
    }

    @Override
    public int poll(IntConsumer aggregateIds) throws SQLException {
        // Pause regularly. A reader that keeps up is woken for every message, which slows the server more than a
        // connector does.
        if (draining && System.nanoTime() - resumedNanos > READ_NANOS) {
            LockSupport.parkNanos(4 * READ_NANOS);
            resumedNanos = System.nanoTime();
        }
        ByteBuffer message = stream.readPending();
        if (message == null || message.get() != 'I') {
            return 0;
        }
        if (firstReadMillis == 0) {
            firstReadMillis = System.currentTimeMillis();
        }
        message.position(message.position() + INSERT_HEADER_BYTES);
        for (int i = 0; i < COLUMNS_BEFORE_AGGREGATE_ID; i++) {
            nextColumn(message);
        }
        aggregateIds.accept(Integer.parseInt(new String(nextColumn(message), StandardCharsets.UTF_8)));
        return 1;
    }

    private static byte[] nextColumn(ByteBuffer message) {
        message.get();
        byte[] value = new byte[message.getInt()];
        message.get(value);
        return value;
    }

    @Override
    public long firstReadMillis() {
        return firstReadMillis;
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
