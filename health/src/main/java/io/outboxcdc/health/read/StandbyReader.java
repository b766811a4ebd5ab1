package io.outboxcdc.health.read;

import io.outboxcdc.health.state.ServerFacts.Standby;
import io.outboxcdc.pipeline.postgres.Sql;

import java.util.Set;

/** Reads which slots would survive a standby's promotion. Not thread-safe. */
final class StandbyReader implements AutoCloseable {

    private final String address;
    private final ReconnectingSession connection;

    StandbyReader(String jdbcUrl, DatabaseTarget target) {
        this.address = jdbcUrl.replaceFirst("^jdbc:postgresql:(//)?", "").replaceFirst("\\?.*", "");
        this.connection = new ReconnectingSession(jdbcUrl, target);
    }

    Standby read() {
        return new Standby(address, connection.attempt(open -> Set.copyOf(Sql.texts(open, ServerSql.READY_COPIES))));
    }

    @Override
    public void close() {
        connection.close();
    }
}
