package io.outboxcdc.client.inbox;

import org.jspecify.annotations.Nullable;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.BatchUpdateException;
import java.sql.SQLException;
import java.util.Objects;
import java.util.stream.Stream;

/** How failures are told: in full to the table, beside the message; to the log without what may quote a payload. */
final class Failures {

    private static final Logger LOG = System.getLogger("io.outboxcdc.client.inbox");

    /** Causes may form a circle, of which {@code printStackTrace} takes notice and {@code getCause} does not. */
    private static final int MOST_CAUSES = 100;

    private static final String UNDEFINED_TABLE = "42P01";
    private static final String INSUFFICIENT_PRIVILEGE = "42501";

    private Failures() {}

    /** What a failure says of itself, or its class when it fails at that too. */
    static String words(Throwable reason) {
        try {
            return String.valueOf(reason.toString());
        } catch (RuntimeException | Error e) {
            return reason.getClass().getName();
        }
    }

    /** A failure, its cause, the cause of that, and so on. */
    static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Failures::cause).limit(MOST_CAUSES);
    }

    private static @Nullable Throwable cause(Throwable failure) {
        try {
            return failure.getCause();
        } catch (RuntimeException | Error e) {
            return null;
        }
    }

    static void log(String consumer, InboxMessage message, int attempt, Throwable reason, String consequence) {
        LOG.log(
                Level.WARNING,
                "Consumer {0}: attempt {1} for message {2} at {3} failed with {4};"
                        + " {5}. See outboxctl inbox list --include-retrying --errors.",
                consumer,
                Integer.toString(attempt),
                message.id(),
                message.place(),
                StackTraces.summary(reason),
                consequence);
    }

    static void logTrouble(String consumer, long delayMillis, Exception trouble) {
        LOG.log(
                Level.WARNING,
                "Consumer {0}: the database is unavailable; retrying in {1} ms. {2}{3}",
                consumer,
                Long.toString(delayMillis),
                firstLine(trouble),
                remedy(trouble));
    }

    /** Outside of handlers there are no other tables than the inbox's. */
    static String remedy(Exception trouble) {
        String state = trouble instanceof SQLException sql ? String.valueOf(sql.getSQLState()) : "";
        return switch (state) {
            case UNDEFINED_TABLE -> " Apply sql/70_inbox.sql to this database.";
            case INSUFFICIENT_PRIVILEGE -> " GRANT inbox_consumer TO the role that the consumer logs in as.";
            default -> "";
        };
    }

    static void logKafka(String consumer, String what, Exception trouble) {
        LOG.log(Level.WARNING, "Consumer {0}: {1}. {2}", consumer, what, firstLine(trouble));
    }

    static void logInterrupt(String consumer) {
        LOG.log(Level.WARNING, "Consumer {0} stopped: its thread was interrupted while a handler ran.", consumer);
    }

    private static String firstLine(Exception e) {
        // A batch's own message quotes the statement with its values.
        Exception reason = e instanceof BatchUpdateException batch && batch.getNextException() != null
                ? batch.getNextException()
                : e;
        return words(reason).lines().findFirst().orElse("");
    }
}
