package io.outboxcdc.service;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Controls the PostgreSQL JDBC driver's own logging. Thread-safe. */
public final class DriverLog {

    /** Holds strong references, because an unreferenced logger is garbage-collected and loses its level. */
    private static final List<Logger> URL_PARSERS =
            List.of(Logger.getLogger("org.postgresql.Driver"), Logger.getLogger("org.postgresql.util.PGPropertyUtil"));

    private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();

    private DriverLog() {}

    /** Prints a warning that the driver does not give. A program may parse the same URL many times. */
    @SuppressWarnings("SystemOut") // before there is a log
    static void warnOnce(String warning) {
        if (WARNED.add(warning)) {
            System.err.println("warning: " + warning);
        }
    }

    /** Suppresses the driver's warnings about malformed URLs in this JVM, because they can include a password. */
    public static void withholdUrls() {
        URL_PARSERS.forEach(logger -> logger.setLevel(Level.SEVERE));
    }
}
