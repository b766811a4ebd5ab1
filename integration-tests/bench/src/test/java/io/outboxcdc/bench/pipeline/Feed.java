package io.outboxcdc.bench.pipeline;

import java.sql.SQLException;
import java.util.function.IntConsumer;

/** The events that one contender delivers in one trial. */
interface Feed extends AutoCloseable {

    /** Waits briefly, passes on the aggregate id of each event that arrived, and returns their number. */
    int poll(IntConsumer aggregateIds) throws SQLException;

    /** When the contender read its first event from PostgreSQL, in epoch milliseconds. */
    long firstReadMillis();

    @Override
    void close() throws SQLException;
}
