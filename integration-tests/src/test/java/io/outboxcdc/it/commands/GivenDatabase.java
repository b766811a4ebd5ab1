package io.outboxcdc.it.commands;

import io.outboxcdc.it.fixture.ReservedPorts;
import io.outboxcdc.it.fixture.SqlDatabase;
import io.outboxcdc.it.sql.fixture.EmbeddedServer;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;

import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;

/** A PostgreSQL that belongs to somebody else: started by the test, not by the stack. */
final class GivenDatabase implements SqlDatabase, AutoCloseable {

    private final EmbeddedServer postgres;

    private GivenDatabase(EmbeddedServer postgres) {
        this.postgres = postgres;
    }

    static GivenDatabase start(Map<String, String> settings) throws IOException {
        EmbeddedPostgres.Builder builder = EmbeddedPostgres.builder()
                .setServerConfig("track_commit_timestamp", "on")
                .setPort(ReservedPorts.next())
                .setPGStartupWait(Duration.ofMinutes(3));
        settings.forEach(builder::setServerConfig);
        return new GivenDatabase(EmbeddedServer.start(builder));
    }

    String jdbcUrl() {
        return jdbcUrl("postgres");
    }

    String jdbcUrl(String user) {
        return postgres.jdbcUrl(user, "postgres");
    }

    @Override
    public Connection connect() throws SQLException {
        return TestDatabase.open(jdbcUrl());
    }

    @Override
    public void close() throws IOException {
        postgres.close();
    }
}
