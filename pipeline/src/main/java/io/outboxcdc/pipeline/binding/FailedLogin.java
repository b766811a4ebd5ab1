package io.outboxcdc.pipeline.binding;

import io.outboxcdc.pipeline.postgres.DatabaseAddress;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.sql.SQLException;

/** A login to the command's database that has failed. */
record FailedLogin(DatabaseAddress database, SQLException cause) {
    private static final String CONNECTION_EXCEPTION = "08";
    private static final int TIMEOUT_MILLIS = 3_000;

    /** Whether something accepts connections that PostgreSQL does not answer. PgBouncer stalls or refuses them while its server is down. */
    boolean mayBeAtPooler() {
        return String.valueOf(cause.getSQLState()).startsWith(CONNECTION_EXCEPTION)
                && database.url().servers().stream().anyMatch(FailedLogin::accepts);
    }

    private static boolean accepts(String server) {
        int colon = server.lastIndexOf(':');
        try (Socket socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(server.substring(0, colon), Integer.parseInt(server.substring(colon + 1))),
                    TIMEOUT_MILLIS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
