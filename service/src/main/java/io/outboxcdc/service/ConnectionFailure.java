package io.outboxcdc.service;

import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;

/** Describes a failed connection. Clients often give the reason only in the root cause. */
public final class ConnectionFailure {

    private ConnectionFailure() {}

    public static String why(Exception failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        String first = failure.getMessage() == null ? "" : failure.getMessage();
        String last = root.getMessage() == null ? "" : root.getMessage();
        if (root instanceof UnresolvedAddressException) {
            last = "unknown host";
        } else if (root instanceof UnknownHostException) {
            last = "unknown host " + last;
        } else if (failure instanceof ConnectException && last.isEmpty()) {
            last = "connection refused";
        }
        if (first.isEmpty()) {
            return last.isEmpty() ? root.getClass().getSimpleName() : last;
        }
        // PostgreSQL's driver already reports a refused connection, with the address.
        return first.contains(last) || root instanceof ConnectException
                ? first
                : first.replaceFirst("[.]$", "") + ": " + last;
    }
}
