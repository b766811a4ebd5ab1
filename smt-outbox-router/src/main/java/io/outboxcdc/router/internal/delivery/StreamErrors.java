package io.outboxcdc.router.internal.delivery;

import org.apache.kafka.connect.errors.RetriableException;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which errors of the replication stream fail the task. Debezium retries every SQL error, which is right for an outage, but
 * leaves the task RUNNING forever when PostgreSQL raises the same error at the same change. Not thread-safe.
 */
public final class StreamErrors {

    private static final Duration PATIENCE = Duration.ofSeconds(45);
    private static final int MIN_ATTEMPTS = 3;

    /** SQLSTATEs that pass: connection, read-only server, login, rollback, resources, object in use, lock and shutdown. */
    private static final Pattern OUTAGE = Pattern.compile("(08|25|28|40|53|57)...|55006|55P03");

    /** A standby that awaits promotion and a database closed for maintenance share SQLSTATE 55000 with an unusable slot. */
    private static final Pattern NOT_READY = Pattern.compile(
            "recovery is in progress|during recovery|being synchronized from the primary|not currently accepting connections");

    /** Debezium reports this only after {@code slot.max.retries} attempts of its own. */
    private static final String RETRIES_EXHAUSTED = "Failed to start replication stream";

    /** SQLSTATEs of an invalid byte sequence, an untranslatable character, and a value over PostgreSQL's 1 GB limit. */
    private static final Set<String> UNREADABLE = Set.of("22021", "22P05", "54000");

    private static final String RECOVERY = " See docs/how-to/recover-a-slot.md#an-unreadable-row.";
    private static final int MAX_CAUSES = 20;

    private final LongSupplier nanoTime;
    private String state = "";
    private int attempts;
    private long firstNanos;
    private long lastNanos;
    private long connectNanos;

    public StreamErrors(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** To be called before each connection attempt. */
    public void connecting() {
        connectNanos = nanoTime.getAsLong();
        // A long backoff is no sign of recovery.
        lastNanos = connectNanos;
    }

    /** To be called when the stream has yielded a new change. */
    public void progressed() {
        state = "";
    }

    /** Returns the exception to throw: the given one, or one that fails the task with the cause. */
    public RuntimeException classify(RuntimeException error) {
        SQLException sql = null;
        boolean neverStarted = false;
        Throwable cause = error;
        for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++, cause = cause.getCause()) {
            if (cause instanceof OutOfMemoryError) {
                return new DeliveryException("OutOfMemoryError while reading a change. The worker's heap ("
                        + (Runtime.getRuntime().maxMemory() >> 20)
                        + " MiB) must be 16 times the size of the largest row."
                        + RECOVERY);
            }
            neverStarted |= String.valueOf(cause.getMessage()).startsWith(RETRIES_EXHAUSTED);
            if (cause instanceof SQLException found && found.getSQLState() != null) {
                sql = found;
            }
        }
        if (sql == null || !(error instanceof RetriableException) || isOutage(sql)) {
            state = "";
            return error;
        }
        if (UNREADABLE.contains(sql.getSQLState())) {
            return new DeliveryException("PostgreSQL cannot send a row: " + describe(sql) + "." + RECOVERY);
        }
        boolean retriedLongEnough = neverStarted && nanoTime.getAsLong() - connectNanos >= PATIENCE.toNanos();
        return persists(sql.getSQLState()) || retriedLongEnough
                ? new DeliveryException("Streaming failed repeatedly without progress: " + describe(sql)
                        + ". Fix the cause and restart the task.")
                : error;
    }

    public static boolean isOutage(SQLException error) {
        return OUTAGE.matcher(error.getSQLState()).matches()
                || NOT_READY.matcher(String.valueOf(error.getMessage())).find();
    }

    private boolean persists(String newState) {
        long now = nanoTime.getAsLong();
        if (!newState.equals(state) || now - lastNanos > PATIENCE.toNanos()) {
            state = newState;
            attempts = 0;
            firstNanos = now;
        }
        lastNanos = now;
        return ++attempts >= MIN_ATTEMPTS && now - firstNanos >= PATIENCE.toNanos();
    }

    /** Keeps the line with the change's LSN. Other details can quote column values. */
    private static String describe(SQLException error) {
        List<String> lines =
                String.valueOf(error.getMessage()).lines().map(String::strip).toList();
        return Stream.concat(
                        lines.stream().limit(1), lines.stream().skip(1).filter(line -> line.contains("associated LSN")))
                .collect(Collectors.joining("; ", "", " (SQLSTATE " + error.getSQLState() + ")"));
    }
}
