package io.outboxcdc.boot;

import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/** One server with the default wal_level for the whole JVM, which stops it on exit. */
final class Postgres {

    private static final EmbeddedPostgres SERVER = start("replica");
    private static final AtomicInteger DATABASES = new AtomicInteger();

    private Postgres() {}

    static EmbeddedPostgres start(String walLevel) {
        try {
            return EmbeddedPostgres.builder()
                    .setServerConfig("wal_level", walLevel)
                    .setServerConfig("fsync", System.getProperty("postgres.fsync", "off"))
                    .setServerConfig("outbox.shared_roles", "on")
                    // Without commit timestamps, the starter locks.
                    .setServerConfig("outbox.writers_lock", "on")
                    .setPGStartupWait(Duration.ofMinutes(2))
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static String newDatabase() {
        return newDatabase("");
    }

    static String newDatabase(String options) {
        String name = "app" + DATABASES.incrementAndGet();
        jdbc(SERVER.getJdbcUrl("postgres", "postgres")).execute("CREATE DATABASE " + name + " " + options);
        return SERVER.getJdbcUrl("postgres", name);
    }

    /** Independent of the application's pool and transactions. */
    static JdbcTemplate jdbc(String url) {
        return new JdbcTemplate(new DriverManagerDataSource(url));
    }
}
