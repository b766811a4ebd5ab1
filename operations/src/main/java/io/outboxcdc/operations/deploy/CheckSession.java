package io.outboxcdc.operations.deploy;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.LoginFailure;
import io.outboxcdc.pipeline.postgres.SqlErrors;
import io.outboxcdc.sql.internal.task.SqlTransactions;
import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The one connection to PostgreSQL that a command's checks share. It is opened at its first use. Not thread-safe. */
public final class CheckSession implements AutoCloseable {

    /** A pooler would keep server-side prepared statements, and a refused optional query must not abort its transaction. */
    private static final Map<String, String> SETTINGS = Map.of("prepareThreshold", "0", "autosave", "always");

    private static final int VALIDATION_SECONDS = 5;

    /** Receives the connection in auto-commit mode. Any transaction that it leaves open is rolled back. */
    @FunctionalInterface
    public interface Query<T> {
        T on(Connection connection) throws SQLException;
    }

    private final Optional<DatabaseAddress> address;
    private @Nullable Connection connection;

    /** A failed login is not retried, so that each check does not wait for the same timeout. */
    private @Nullable SQLException loginFailure;

    /** Without an address, {@link #check} and {@link #ask} find nothing. */
    public CheckSession(Optional<DatabaseAddress> address) {
        this.address = address;
    }

    /** The check's problems, or else the one that the database cannot be read. */
    public List<Problem> check(Query<List<Problem>> check) {
        return check(check, this::unreadable);
    }

    /** For a check that has its own words for an error. */
    public List<Problem> check(Query<List<Problem>> check, Function<SQLException, Problem> onError) {
        try {
            return address.isEmpty() ? List.of() : read(check);
        } catch (SQLException e) {
            return List.of(onError.apply(e));
        }
    }

    /** Empty after an error, which the caller can do without. */
    public <T> Optional<T> ask(Query<T> query) {
        try {
            return address.isEmpty() ? Optional.empty() : Optional.of(read(query));
        } catch (SQLException _) {
            return Optional.empty();
        }
    }

    <T> Reading<T> reading(Query<T> query) {
        try {
            return address.isEmpty() ? Reading.unknown("no database was given") : Reading.known(read(query));
        } catch (SQLException e) {
            return Reading.failed(unreadable(e));
        }
    }

    @Override
    public void close() {
        try {
            if (connection != null) {
                connection.close();
            }
        } catch (SQLException _) {
            // The checks have changed nothing.
        }
    }

    private <T> T read(Query<T> query) throws SQLException {
        Connection open = open();
        try {
            return query.on(open);
        } finally {
            SqlTransactions.end(open);
        }
    }

    /** The server may have ended the session while a check waited for Connect. */
    private Connection open() throws SQLException {
        if (loginFailure != null) {
            throw loginFailure;
        }
        if (connection == null || !connection.isValid(VALIDATION_SECONDS)) {
            close();
            try {
                connection = address.orElseThrow().connect(SETTINGS);
            } catch (SQLException e) {
                loginFailure = e;
                throw e;
            }
        }
        return connection;
    }

    private Problem unreadable(SQLException e) {
        Problem failure = LoginFailure.problem(e);
        Problem named =
                failure.withCause("cannot read PostgreSQL at " + address.orElseThrow() + ": " + failure.cause());
        return SqlErrors.lacksPrivilege(e)
                ? named.withFix(
                        "Connect as the outbox's owner, or as a member of its monitor role (by default outbox_monitor).")
                : named;
    }
}
