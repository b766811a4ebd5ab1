package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.sql.internal.task.TaskCode;
import io.outboxcdc.sql.internal.task.TaskReason;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which errors of the replication stream fail the task. Debezium retries every SQL error, which is right for an outage, but
 * leaves the task RUNNING forever when PostgreSQL raises the same error at the same change, or is the wrong server. Not thread-safe.
 */
public final class StreamErrors {

    private static final Duration PATIENCE = TaskCode.STREAM_FAILED.failsAfter().orElseThrow();
    private static final int MIN_ATTEMPTS = 3;

    /**
     * The SQLSTATEs of transient errors: connection, read-only server, login, rollback, resources, object in use, lock and
     * shutdown.
     */
    private static final Pattern OUTAGE = Pattern.compile("(08|25|28|40|53|57)...|55006|55P03");

    /** A standby that awaits promotion shares SQLSTATE 55000 with an unusable slot. */
    private static final Pattern STANDBY =
            Pattern.compile("recovery is in progress|during recovery|being synchronized from the primary");

    /** A database that is closed for maintenance also has SQLSTATE 55000. */
    private static final String CLOSED = "not currently accepting connections";

    /** The SQLSTATEs of a lost connection, a shutdown, or no free connection. */
    private static final Pattern DISCONNECTED = Pattern.compile("0800[0136]|57P0[123]|53300");
    /** A login refused by NOLOGIN or pg_hba.conf. Once the task has connected, that means maintenance rather than a wrong setting. */
    private static final String LOCKED_OUT = "28000";
    /** Debezium reports this only after {@code slot.max.retries} attempts of its own. */
    private static final String RETRIES_EXHAUSTED = "Failed to start replication stream";

    /** SQLSTATEs of an invalid byte sequence, an untranslatable character, and a value over PostgreSQL's 1 GB limit. */
    private static final Set<String> UNREADABLE = Set.of("22021", "22P05", "54000");

    private static final String UNDEFINED_OBJECT = "42704";

    private static final String INSUFFICIENT_PRIVILEGE = "42501";

    private static final String RECOVERY = " See docs/how-to/recover-and-fail-over.md#an-unreadable-row.";
    private static final int MAX_CAUSES = 20;

    private final LongSupplier nanoTime;
    private Duration waitLimit = TaskCode.Waits.LIMIT;
    private String state = "";
    private int attempts;
    private long firstNanos;
    private long lastNanos;
    private long connectNanos;

    public StreamErrors(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Sets how long a standby, a busy slot or a refused login is retried; zero for no limit. */
    public void limitWaits(Duration limit) {
        waitLimit = limit;
    }

    /** To be called before each connection attempt. */
    public void connecting() {
        connectNanos = nanoTime.getAsLong();
        // Do not count the backoff as time without an error, or a long one would look like a recovery.
        lastNanos = connectNanos;
    }

    /** To be called when the stream has yielded a new change. */
    public void progressed() {
        state = "";
    }

    /**
     * Restores the retry of SQLSTATE 55000, which Debezium 3.8 treats as final. A standby and a closed database recover from it, and the
     * continuity check of the next start names what is wrong with a slot.
     */
    public static RuntimeException retriableIfNotReady(RuntimeException error) {
        // Debezium's error handler wraps what it does not retry in a plain ConnectException.
        boolean notReady = error.getClass() == ConnectException.class
                && hasSqlCause(error, sql -> "55000".equals(sql.getSQLState()));
        return notReady
                ? new RetriableException("The database or the slot is not ready for streaming.", error.getCause())
                : error;
    }

    /**
     * Makes connection failures during a task's start retriable. Debezium opens several connections to start, and retries only if the
     * first fails. During a failover any of them can.
     */
    public static RuntimeException retriableIfDisconnected(RuntimeException error, boolean reconnecting) {
        boolean disconnected = hasSqlCause(
                error,
                sql -> DISCONNECTED.matcher(String.valueOf(sql.getSQLState())).matches()
                        || String.valueOf(sql.getMessage()).contains(CLOSED)
                        || (reconnecting && LOCKED_OUT.equals(sql.getSQLState())));
        return disconnected && !(error instanceof RetriableException)
                ? new RetriableException("The database became unavailable while the task started.", error)
                : error;
    }

    /**
     * The driver reads a table's columns and their type names in separate queries. If a migration drops a type in between, Debezium
     * fails on the null name (debezium/dbz#2521). As an SQL error, that is retried for a limited time.
     */
    private static RuntimeException retriableIfTypeDropped(RuntimeException error) {
        boolean typeDropped = causes(error)
                .filter(NullPointerException.class::isInstance)
                .flatMap(cause -> Stream.of(cause.getStackTrace()))
                .anyMatch(frame -> frame.getMethodName().equals("doReadTableColumn"));
        return typeDropped
                ? new RetriableException(
                        new SQLException("The type of a column was not found", UNDEFINED_OBJECT, error))
                : error;
    }

    /** Fails the task at once with this cause if the error is a refused login. Any other error is returned as it is. */
    public static RuntimeException failIfLoginRefused(RuntimeException error, String cause) {
        return hasSqlCause(error, sql -> obstacle(sql).equals(Optional.of(TaskCode.LOGIN_REFUSED)))
                ? new DeliveryException(TaskCode.LOGIN_REFUSED, cause)
                : error;
    }

    private static boolean hasSqlCause(Throwable error, Predicate<SQLException> test) {
        return causes(error).anyMatch(cause -> cause instanceof SQLException sql && test.test(sql));
    }

    private static Stream<Throwable> causes(Throwable error) {
        return Stream.iterate(error, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES);
    }

    /** Returns the exception to throw: the given one, a retriable one, or one that fails the task with the cause. */
    public RuntimeException classify(RuntimeException thrown) {
        Optional<RuntimeException> explained = causes(thrown)
                .flatMap(cause -> ChangedPlugin.failure(cause).or(() -> missingPublication(cause)).stream())
                .findFirst();
        if (explained.isPresent()) {
            return explained.get();
        }
        RuntimeException error = retriableIfTypeDropped(thrown);
        SQLException sql = null;
        boolean neverStarted = false;
        Throwable cause = error;
        for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++, cause = cause.getCause()) {
            if (cause instanceof OutOfMemoryError) {
                return new DeliveryException(
                        TaskCode.OUT_OF_MEMORY,
                        "OutOfMemoryError while reading a change. The worker's heap ("
                                + (Runtime.getRuntime().maxMemory() >> 20)
                                + " MiB) must be 16 times the size of the largest row."
                                + RECOVERY);
            }
            neverStarted |= String.valueOf(cause.getMessage()).startsWith(RETRIES_EXHAUSTED);
            if (cause instanceof SQLException found && found.getSQLState() != null) {
                sql = found;
            }
        }
        String message = String.valueOf(error.getMessage());
        Optional<TaskCode> obstacle = sql == null
                ? TaskCode.of(message).filter(code -> code.failsAfter().isPresent())
                : obstacle(sql);
        if (error instanceof RetriableException && obstacle.isPresent() && !waitLimit.isZero()) {
            if (neverStarted) {
                // The time since the connection attempt was spent on retries, not on streaming.
                lastNanos = nanoTime.getAsLong();
            }
            String why =
                    sql == null ? message.substring(obstacle.get().message("").length()) : describe(sql) + ".";
            return persists(obstacle.get().name(), waitLimit) ? waitedTooLong(obstacle.get(), why) : error;
        }
        if (sql == null || !(error instanceof RetriableException) || isOutage(sql)) {
            state = "";
            return error;
        }
        if (UNREADABLE.contains(sql.getSQLState())) {
            return new DeliveryException(
                    TaskCode.ROW_UNREADABLE, "PostgreSQL cannot send a row: " + describe(sql) + "." + RECOVERY);
        }
        boolean retriedLongEnough = neverStarted && nanoTime.getAsLong() - connectNanos >= PATIENCE.toNanos();
        return persists(sql.getSQLState(), PATIENCE) || retriedLongEnough
                ? new DeliveryException(
                        TaskCode.STREAM_FAILED,
                        "Streaming failed repeatedly without progress: " + describe(sql) + ". " + advice(sql))
                : error;
    }

    /** Names the setting that Debezium omits. The result has no cause, because the tools show the innermost one. */
    private static Optional<RuntimeException> missingPublication(Throwable error) {
        if (!String.valueOf(error.getMessage()).startsWith("Publication autocreation is disabled")) {
            return Optional.empty();
        }
        return Optional.of(
                new ConfigException(
                        TaskReason.PUBLICATION_MISSING.addTo(
                                "The publication in publication.name does not exist, and its autocreation"
                                        + " is disabled. Correct publication.name, which defaults to dbz_publication, or create the publication.")));
    }

    /** What to do about an SQL error that has lasted. */
    private static String advice(SQLException error) {
        boolean inSnapshot = Stream.of(error.getStackTrace())
                .anyMatch(frame -> frame.getClassName().endsWith(".RelationalSnapshotChangeEventSource"));
        return inSnapshot && INSUFFICIENT_PRIVILEGE.equals(error.getSQLState())
                ? "The role may not read a table for the snapshot. Set snapshot.mode, which defaults to initial, to no_data."
                        + " If you need the snapshot, grant SELECT and restart the task."
                : "Fix the cause and restart the task.";
    }

    public static boolean isOutage(SQLException error) {
        return error.getSQLState() == null
                || OUTAGE.matcher(error.getSQLState()).matches()
                || obstacle(error).isPresent()
                || String.valueOf(error.getMessage()).contains(CLOSED);
    }

    /** The code of an outage that is normal during a failover, but that a wrong setting makes last forever. */
    public static Optional<TaskCode> obstacle(SQLException error) {
        return switch (String.valueOf(error.getSQLState())) {
            case "28000", "28P01", "08004" -> Optional.of(TaskCode.LOGIN_REFUSED);
            case "55006" -> Optional.of(TaskCode.SLOT_IN_USE);
            case "25006" -> Optional.of(TaskCode.SERVER_READ_ONLY);
            default ->
                STANDBY.matcher(String.valueOf(error.getMessage())).find()
                        ? Optional.of(TaskCode.SERVER_READ_ONLY)
                        : Optional.empty();
        };
    }

    private DeliveryException waitedTooLong(TaskCode code, String why) {
        return new DeliveryException(
                code,
                "%s The task waited %s s (%s). %s"
                        .formatted(
                                why,
                                waitLimit.toSeconds(),
                                TaskCode.Waits.OPTION,
                                code.remedy().replace("`", "")));
    }

    private boolean persists(String newState, Duration limit) {
        long now = nanoTime.getAsLong();
        if (!newState.equals(state) || now - lastNanos > PATIENCE.toNanos()) {
            state = newState;
            attempts = 0;
            firstNanos = now;
        }
        lastNanos = now;
        return ++attempts >= MIN_ATTEMPTS && now - firstNanos >= limit.toNanos();
    }

    /** Keeps the line with the change's LSN. Other details can quote column values. */
    public static String describe(SQLException error) {
        List<String> lines =
                String.valueOf(error.getMessage()).lines().map(String::strip).toList();
        return Stream.concat(
                        lines.stream().limit(1), lines.stream().skip(1).filter(line -> line.contains("associated LSN")))
                .collect(Collectors.joining("; ", "", " (SQLSTATE " + error.getSQLState() + ")"));
    }
}
