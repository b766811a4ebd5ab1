package io.outboxcdc.service;

import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;

/** What PostgreSQL's JDBC driver writes to the error stream by itself. Thread-safe. */
public final class DriverLog {

    /** Kept here, since a logger that nobody refers to is collected, and its level with it. */
    private static final List<Logger> URL_PARSERS =
            List.of(Logger.getLogger("org.postgresql.Driver"), Logger.getLogger("org.postgresql.util.PGPropertyUtil"));

    private DriverLog() {}

    /** For the whole process: the driver's warnings of a mistyped URL quote it, with a password that is in it. */
    public static void withholdUrls() {
        URL_PARSERS.forEach(logger -> logger.setLevel(Level.SEVERE));
    }
}
