package io.outboxcdc.health.read;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.postgres.LoginFailure;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.SqlErrors;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.Backoff;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;

/** A connection that is opened on demand, and reopened with backoff after a failure. Not thread-safe. */
final class ReconnectingSession implements AutoCloseable {

    private static final String UNDEFINED_OBJECT = "42704";
    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(30));
    private static final Logger LOG = LoggerFactory.getLogger(ReconnectingSession.class);

    private final String jdbcUrl;
    private final DatabaseTarget target;
    private int failures;
    private long retryAtNanos = System.nanoTime();
    private @Nullable MonitorSession session;
    private Problem lastFailure = unknownCause("not connected yet");

    /** Uses the login of {@code target}. */
    ReconnectingSession(String jdbcUrl, DatabaseTarget target) {
        this.jdbcUrl = jdbcUrl;
        this.target = target;
    }

    @FunctionalInterface
    interface Query<T> {
        T on(Connection connection) throws SQLException;
    }

    /** Returns the last failure while backing off. */
    <T> Reading<T> attempt(Query<T> query) {
        if (session == null && System.nanoTime() - retryAtNanos < 0) {
            return Reading.failed(lastFailure);
        }
        try {
            T result = execute(query);
            failures = 0;
            return Reading.known(result);
        } catch (SQLException e) {
            Problem failure = LoginFailure.problem(e);
            String state = e.getSQLState() == null ? "" : " (SQLSTATE " + e.getSQLState() + ")";
            lastFailure = (SqlErrors.lacksPrivilege(e) ? failure.withFix(missingPrivilege()) : failure)
                    .withCause(failure.cause() + state);
            return failed();
        } catch (RuntimeException e) {
            // One database must not fail the sample of the others.
            Problem failure = unknownCause("unexpected error while reading it: " + e);
            if (!failure.equals(lastFailure)) {
                LOG.warn("Failed to read {}.", target, e);
            }
            lastFailure = failure;
            return failed();
        }
    }

    private static Problem unknownCause(String cause) {
        return Problem.error("DATABASE", "server", cause, Optional.empty());
    }

    /** Retries once, because the slot views fail if a slot is dropped during the query. */
    private <T> T execute(Query<T> query) throws SQLException {
        try {
            return session().read(query);
        } catch (SQLException e) {
            if (UNDEFINED_OBJECT.equals(e.getSQLState())) {
                return session().read(query);
            }
            throw e;
        }
    }

    private String missingPrivilege() {
        String user = TableName.quote(target.user());
        if (session == null) {
            return "Ask an administrator to grant " + user + " CONNECT on the database.";
        }
        try {
            if (session.read(open -> Sql.isTrue(open, "pg_has_role('pg_monitor', 'USAGE')"))) {
                return "To read an outbox, " + user
                        + " needs the privileges that sql/50_grants.sql grants to outbox_monitor."
                        + " Ask an administrator to run outboxctl schema apply, or to grant that role.";
            }
        } catch (SQLException e) {
            LOG.debug("Failed to read the roles of {}.", target, e);
        }
        return "Ask an administrator to run: GRANT pg_monitor TO " + user + ";";
    }

    private <T> Reading<T> failed() {
        retryAtNanos = System.nanoTime() + BACKOFF.delay(++failures).toNanos();
        close();
        return Reading.failed(lastFailure);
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
