package io.outboxcdc.admin.internal.read;

import io.outboxcdc.admin.internal.state.Reading;
import io.outboxcdc.service.ConnectionFailure;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * One connection that reads, kept, and made anew with growing pauses after a failure. Everything on it is bounded. Not
 * thread-safe.
 */
final class ReconnectingSession implements AutoCloseable {

    private static final String INSUFFICIENT_PRIVILEGE = "42501";
    private static final String UNDEFINED_OBJECT = "42704";
    /** The class of such errors. */
    private static final String LOGIN_REFUSED = "28";

    private static final Logger LOG = LoggerFactory.getLogger(ReconnectingSession.class);

    private final String jdbcUrl;
    private final DatabaseTarget target;
    private final Backoff backoff = new Backoff();
    private @Nullable MonitorSession session;
    private String lastFailure = "not connected yet";

    /** To {@code jdbcUrl}, with the login of {@code target}; connects when it is first asked. */
    ReconnectingSession(String jdbcUrl, DatabaseTarget target) {
        this.jdbcUrl = jdbcUrl;
        this.target = target;
    }

    @FunctionalInterface
    interface Query<T> {
        T on(Connection connection) throws SQLException;
    }

    /** An answer, or why there is none; after a failure not before a pause that grows. */
    <T> Reading<T> attempt(Query<T> query) {
        if (session == null && !backoff.mayTry()) {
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
                lastFailure +=
                        "; the monitor's user needs pg_monitor and the privileges that sql/50_grants.sql grants to"
                                + " outbox_monitor";
            }
            if (e.getSQLState() != null && e.getSQLState().startsWith(LOGIN_REFUSED)) {
                lastFailure += "; check the monitor's user and password, and pg_hba.conf";
            }
            return failed();
        } catch (RuntimeException e) {
            // Whatever it is, it is about this database, and must not cost the others their sample.
            String failure = "unexpected error while reading it: " + e;
            if (!failure.equals(lastFailure)) {
                LOG.warn("Failed to read {}.", target, e);
            }
            lastFailure = failure;
            return failed();
        }
    }

    /** The views of the slots fail when one is dropped between two looks that they take; the next time it is not there. */
    private <T> T ask(Query<T> query) throws SQLException {
        try {
            return session().read(query);
        } catch (SQLException e) {
            if (UNDEFINED_OBJECT.equals(e.getSQLState())) {
                return session().read(query);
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
        MonitorSession open = session;
        session = null;
        if (open != null) {
            try {
                open.connection().close();
            } catch (SQLException e) {
                LOG.debug("Failed to close the connection to {}.", target, e);
            }
        }
    }

    Connection open() throws SQLException {
        return session().connection();
    }

    private MonitorSession session() throws SQLException {
        if (session == null) {
            session = MonitorSession.open(jdbcUrl, target);
        }
        return session;
    }
}
