package io.outboxcdc.router.internal.connector.continuity;

import io.debezium.config.Configuration;
import io.debezium.connector.postgresql.connection.PostgresConnection;
import io.debezium.jdbc.JdbcConfiguration;
import io.outboxcdc.sql.internal.task.Jdbc;
import io.outboxcdc.sql.internal.task.Jdbc.RowMapper;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** One connection with the connector's credentials. Unlike Debezium's it never reconnects, so all answers are from one server. */
public record Session(Connection jdbc) implements AutoCloseable {

    static final String NAME = "Outbox continuity check";

    private static final int BRIEF_SECONDS = 3;

    /** The default socket timeout of the task's other connections. */
    private static final int SLOW_LOGIN_SECONDS = 30;

    public static Session plain(StreamSettings settings) throws SQLException {
        return open(settings.jdbc().edit(), NAME);
    }

    /** Opens a session that accepts replication commands as well as SQL. */
    static Session replication(StreamSettings settings) throws SQLException {
        return open(settings.jdbc().edit().with("replication", "database").with("preferQueryMode", "simple"), NAME);
    }

    /** Opens a session that times out within the five seconds that Connect allows a task for stopping. */
    static Session impatient(StreamSettings settings) throws SQLException {
        return open(withTimeouts(settings, BRIEF_SECONDS), NAME);
    }

    /** For a thread that nothing waits for. It outlasts a slow login, and its queries still time out quickly. */
    static Session background(StreamSettings settings, String name) throws SQLException {
        Session session = open(withTimeouts(settings, SLOW_LOGIN_SECONDS), name);
        session.jdbc.setNetworkTimeout(Runnable::run, BRIEF_SECONDS * 1_000);
        return session;
    }

    private static Configuration.Builder withTimeouts(StreamSettings settings, int seconds) {
        return settings.jdbc().edit().with("loginTimeout", seconds).with("socketTimeout", seconds);
    }

    private static Session open(Configuration.Builder settings, String name) throws SQLException {
        // Skip database.initial.statements, which may write to the WAL.
        return new Session(new PostgresConnection(JdbcConfiguration.adapt(settings.build()), name).connection(false));
    }

    public <T> List<T> list(String sql, RowMapper<T> mapper, Object... parameters) throws SQLException {
        return Jdbc.list(jdbc, sql, mapper, parameters);
    }

    public <T> T one(String sql, RowMapper<T> mapper, Object... parameters) throws SQLException {
        return list(sql, mapper, parameters).get(0);
    }

    public boolean exists(String query, Object... parameters) throws SQLException {
        return one("SELECT EXISTS (" + query + ")", row -> row.getBoolean(1), parameters);
    }

    public void execute(String sql, Object... parameters) throws SQLException {
        Jdbc.execute(jdbc, sql, parameters);
    }

    public <T> Optional<T> ifAllowed(String sql, RowMapper<T> mapper, Object... parameters) throws SQLException {
        return Jdbc.ifAllowed(jdbc, sql, mapper, parameters);
    }

    @Override
    public void close() throws SQLException {
        jdbc.close();
    }
}
