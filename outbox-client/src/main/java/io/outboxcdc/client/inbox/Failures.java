package io.outboxcdc.client.inbox;

import io.outboxcdc.client.internal.DatabaseError;
import org.jspecify.annotations.Nullable;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.BatchUpdateException;
import java.sql.SQLException;
import java.util.Objects;
import java.util.stream.Stream;

/** Logs failures without the parts that can quote a payload. The full error is stored with the message. */
final class Failures {

    private static final Logger LOG = System.getLogger("io.outboxcdc.client.inbox");

    /** Causes can form a cycle, which {@code getCause}, unlike {@code printStackTrace}, does not detect. */
    private static final int MAX_CAUSES = 100;

    private static final String UNDEFINED_TABLE = "42P01";
    private static final String UNDEFINED_COLUMN = "42703";
    private static final String INSUFFICIENT_PRIVILEGE = "42501";

    private Failures() {}

    /** The exception's {@code toString()}, or its class name if that method throws. */
    static String describe(Throwable reason) {
        try {
            return String.valueOf(reason.toString());
        } catch (RuntimeException | Error e) {
            return reason.getClass().getName();
        }
    }

    /** The exception followed by its chain of causes. */
    static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Failures::cause).limit(MAX_CAUSES);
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
                // The id is the producer's text, and must not start a log line or control a terminal.
                message.id().replaceAll("\\p{Cc}", "?"),
                message.place(),
                StackTraces.summary(reason),
                consequence);
    }

    static void logDatabaseError(String consumer, long delayMillis, Exception failure) {
        LOG.log(
                Level.WARNING,
                "Consumer {0}: {1}; retrying in {2} ms. {3}{4}",
                consumer,
                DatabaseError.of(failure).description(),
                Long.toString(delayMillis),
                firstLine(failure),
                remedy(failure));
    }

    /** Advice for an error outside a handler, where only the inbox's own tables are accessed. */
    static String remedy(Exception failure) {
        String state = failure instanceof SQLException sql ? String.valueOf(sql.getSQLState()) : "";
        return switch (state) {
            case UNDEFINED_TABLE, UNDEFINED_COLUMN ->
                " Create the inbox with sql/application/inbox.sql, or upgrade it with sql/70_inbox.sql.";
            case INSUFFICIENT_PRIVILEGE ->
                " Grant its role SELECT, INSERT, UPDATE and DELETE on the inbox's three tables.";
            default -> "";
        };
    }

    static void logKafka(String consumer, String what, Exception failure) {
        LOG.log(Level.WARNING, "Consumer {0}: {1}. {2}", consumer, what, firstLine(failure));
    }

    static void logInterrupt(String consumer) {
        LOG.log(Level.WARNING, "Consumer {0} stopped: its thread was interrupted while a handler ran.", consumer);
    }

    private static String firstLine(Exception e) {
        // The message of a BatchUpdateException quotes the statement with its values.
        Exception reason = e instanceof BatchUpdateException batch && batch.getNextException() != null
                ? batch.getNextException()
                : e;
        return describe(reason).lines().findFirst().orElse("");
    }
}
