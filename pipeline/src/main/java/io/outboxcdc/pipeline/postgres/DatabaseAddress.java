package io.outboxcdc.pipeline.postgres;

import io.outboxcdc.pipeline.Poll;
import io.outboxcdc.service.PostgresUrl;
import io.outboxcdc.sql.internal.Poolers;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import java.util.function.BiFunction;

/** A database and a login. {@link #toString} omits the password. */
public record DatabaseAddress(PostgresUrl url) {

    /** The timeout of a look at a database that may be down, by a command that must report that quickly. */
    public static final Duration BRIEF = Duration.ofSeconds(3);

    /** As in libpq, the user defaults to the system user, the database to the user, and the password to that in {@code .pgpass}. */
    public DatabaseAddress {
        url = url.withDefault("user", System.getProperty("user.name"));
        url = new PostgresUrl(
                url.servers(),
                url.database().isEmpty() ? url.parameter("user").orElseThrow() : url.database(),
                url.parameters());
        url = url.withDefault("password", url.effectivePassword());
    }

    /** Connects within ten seconds, or the URL's {@code connectTimeout} if that is longer. Parameters in the URL override {@code defaults}. */
    public static Connection open(String jdbcUrl, Map<String, String> defaults) throws SQLException {
        Properties properties = new Properties();
        properties.setProperty("loginTimeout", "10");
        properties.putAll(defaults);
        return LoginTimeout.connect(jdbcUrl, properties);
    }

    public Connection connect() throws SQLException {
        return connect(Map.of());
    }

    /** Connects for short queries, also through a pooler. The timeout applies to the login, and to each statement. */
    public Connection connect(Duration timeout) throws SQLException {
        String seconds = Long.toString(Math.max(1, timeout.toSeconds()));
        return connect(Map.of("loginTimeout", seconds, "socketTimeout", seconds, "prepareThreshold", "0"));
    }

    /** Connects for a command that keeps locks, settings or temporary tables in its session. It refuses a transaction pooler. */
    public Connection connectWithOwnSession() throws SQLException {
        Connection connection = connect();
        try {
            Poolers.requireOwnSession(connection, this::connect);
            return connection;
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    public Connection connect(Map<String, String> defaults) throws SQLException {
        return open(jdbcUrl(), defaults);
    }

    /** Returns whether the server accepts a connection in time. A refused login ends the wait with the exception of {@code refusal}. */
    public boolean awaitReady(Duration atMost, BiFunction<String, SQLException, RuntimeException> refusal) {
        return Poll.until(
                () -> {
                    try (Connection connection = connect()) {
                        return connection.isValid(0);
                    } catch (SQLException e) {
                        if (SqlErrors.isRefusedLogin(e)) {
                            throw refusal.apply("PostgreSQL refuses the login at " + this + ": " + e.getMessage(), e);
                        }
                        return false;
                    }
                },
                atMost);
    }

    public String database() {
        return url.database();
    }

    public String user() {
        return url.parameter("user").orElseThrow();
    }

    public String password() {
        return url.effectivePassword();
    }

    public String jdbcUrl() {
        return url.jdbcUrl();
    }

    public String jdbcUrlWithoutPassword() {
        return url.withoutCredentials().withDefault("user", user()).jdbcUrl();
    }

    @Override
    public String toString() {
        return url + " as " + user();
    }
}
