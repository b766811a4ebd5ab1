package io.outboxcdc.sql.internal;

import org.postgresql.PGConnection;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Recognizes connection poolers, whose server sessions outlive a client and must be left unchanged. */
public final class Poolers {

    private static final int PROBE_TIMEOUT_MILLIS = 2_000;

    private Poolers() {}

    /** Opens another connection with the same address and login. */
    public interface Connector {
        Connection connect() throws SQLException;
    }

    /** Returns whether a pooler is in front of the server, in any mode. If so, it turns off server-side prepared statements. */
    public static boolean adapt(Connection connection) throws SQLException {
        boolean pooled = isPooled(connection);
        if (pooled) {
            connection.unwrap(PGConnection.class).setPrepareThreshold(0);
        }
        return pooled;
    }

    /**
     * Fails behind a transaction pooler, for a program that needs session locks or settings. In session mode, two open connections
     * each keep a server process of their own.
     *
     * @param connection in auto-commit mode
     */
    public static void requireOwnSession(Connection connection, Connector another) throws SQLException {
        if (!isPooled(connection)) {
            return;
        }
        Set<Integer> own = new HashSet<>(List.of(serverProcess(connection), serverProcess(connection)));
        boolean shared;
        try (Connection other = another.connect()) {
            other.setNetworkTimeout(Runnable::run, PROBE_TIMEOUT_MILLIS);
            shared = own.contains(serverProcess(other));
        } catch (SQLException e) {
            // A session pool that is full has no server process for the probe.
            shared = false;
        }
        own.add(serverProcess(connection));
        if (shared || own.size() > 1) {
            throw new SQLException(
                    "The connection goes through a transaction pooler, which would pass this connection's locks and"
                            + " settings to other clients. Connect directly, or use pool_mode=session.");
        }
    }

    /** A pooler gives its client an invented process id, to route cancel requests. */
    private static boolean isPooled(Connection connection) throws SQLException {
        return connection.isWrapperFor(PGConnection.class)
                && serverProcess(connection)
                        != connection.unwrap(PGConnection.class).getBackendPID();
    }

    private static int serverProcess(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT pg_backend_pid()")) {
            row.next();
            return row.getInt(1);
        }
    }
}
