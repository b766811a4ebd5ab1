package io.outboxcdc.monitor.read;

import io.outboxcdc.monitor.core.Reading;
import io.outboxcdc.service.ConnectionFailure;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Properties;

/**
 * One connection that reads, kept, and made anew with growing pauses after a failure. Everything on it is bounded. Not
 * thread-safe.
 */
final class KeptConnection implements AutoCloseable {

    private static final String INSUFFICIENT_PRIVILEGE = "42501";
    private static final String UNDEFINED_OBJECT = "42704";
    /** The class of such errors. */
    private static final String LOGIN_REFUSED = "28";

    private static final Logger LOG = LoggerFactory.getLogger(KeptConnection.class);
    private static final String STATEMENT_TIMEOUT_MILLIS = "2000";
    private static final String LOCK_TIMEOUT_MILLIS = "500";
    private static final String SECONDS = "3";

    private final String jdbcUrl;
    private final DatabaseTarget target;
    private final Backoff backoff = new Backoff();
    private @Nullable Connection connection;
    private String lastFailure = "not connected yet";

    /** To {@code jdbcUrl}, with the login of {@code target}; connects when it is first asked. */
    KeptConnection(String jdbcUrl, DatabaseTarget target) {
        this.jdbcUrl = jdbcUrl;
        this.target = target;
    }

    @FunctionalInterface
    interface Query<T> {
        T on(Connection connection) throws SQLException;
    }

    /** An answer, or why there is none; after a failure not before a pause that grows. */
    <T> Reading<T> attempt(Query<T> query) {
        if (connection == null && !backoff.mayTry()) {
            return Reading.unknown(lastFailure);
        }
        try {
            T answer = ask(query);
            backoff.succeeded();
            return Reading.known(answer);
        } catch (SQLException e) {
            lastFailure =
                    ConnectionFailure.why(e) + (e.getSQLState() == null ? "" : " (SQLSTATE " + e.getSQLState() + ")");
            lastFailure = lastFailure.lines().findFirst().orElse(lastFailure);
            if (INSUFFICIENT_PRIVILEGE.equals(e.getSQLState())) {
                lastFailure += "; the monitor's user needs pg_monitor, and what sql/50_grants.sql gives outbox_monitor";
            }
            if (e.getSQLState() != null && e.getSQLState().startsWith(LOGIN_REFUSED)) {
                lastFailure += "; see the user and the password in the monitor's configuration, and pg_hba.conf";
            }
            return failed();
        } catch (RuntimeException e) {
            // Whatever it is, it is about this database, and must not cost the others their sample.
            String failure = "the monitor could not understand it: " + e;
            if (!failure.equals(lastFailure)) {
                LOG.warn("The reading of {} failed.", target, e);
            }
            lastFailure = failure;
            return failed();
        }
    }

    /** The views of the slots fail when one is dropped between two looks that they take; the next time it is not there. */
    private <T> T ask(Query<T> query) throws SQLException {
        try {
            return query.on(open());
        } catch (SQLException e) {
            if (UNDEFINED_OBJECT.equals(e.getSQLState())) {
                return query.on(open());
            }
            throw e;
        }
    }

    private <T> Reading<T> failed() {
        backoff.failed();
        close();
        return Reading.unknown(lastFailure);
    }

    @Override
    public void close() {
        Connection open = connection;
        connection = null;
        if (open != null) {
            try {
                open.close();
            } catch (SQLException e) {
                LOG.debug("The connection to {} was not closed in order.", target, e);
            }
        }
    }

    Connection open() throws SQLException {
        Connection existing = connection;
        if (existing != null) {
            return existing;
        }
        Properties properties = new Properties();
        properties.setProperty("user", target.user());
        if (!target.password().isEmpty()) {
            properties.setProperty("password", target.password());
        }
        properties.setProperty("ApplicationName", PostgresReader.APPLICATION_NAME);
        properties.setProperty("loginTimeout", SECONDS);
        properties.setProperty("connectTimeout", SECONDS);
        properties.setProperty("socketTimeout", SECONDS);
        properties.setProperty("tcpKeepAlive", "true");
        properties.setProperty(
                "options",
                "-c statement_timeout=" + STATEMENT_TIMEOUT_MILLIS + " -c lock_timeout=" + LOCK_TIMEOUT_MILLIS
                        + " -c default_transaction_read_only=on -c search_path=pg_catalog,public"
                        // Where policies hide rows from the monitor, it must not take them for none.
                        + " -c row_security=off");
        Connection fresh = DriverManager.getConnection(jdbcUrl, properties);
        connection = fresh;
        return fresh;
    }
}
