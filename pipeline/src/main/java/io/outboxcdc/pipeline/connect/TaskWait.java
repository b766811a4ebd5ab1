package io.outboxcdc.pipeline.connect;

import io.outboxcdc.pipeline.Poll;
import io.outboxcdc.pipeline.check.finding.CommandHints;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.catalog.CatalogReader;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Waits for a connector's task. Connect reports RUNNING as soon as it starts a task, and for a while after one has died.
 *
 * @param onFailure throws the error that ends a wait when the connector or its task has failed
 */
public record TaskWait(ConnectClient connect, String name, Duration limit, Consumer<ReportedState> onFailure) {

    private static final Duration STEADY = Duration.ofSeconds(2);

    /** A wait whose failure gives the root cause, and refers to {@code doctor}. */
    public TaskWait(ConnectClient connect, String name, Duration limit) {
        this(connect, name, limit, state -> {
            String cause = state.failure()
                    .map(failure -> ": " + failure.cause().replaceFirst("\\.$", ""))
                    .orElse("");
            throw new OperationException(CommandHints.ofConnector(name)
                    .complete("Connector " + name + " has failed" + cause + ". For the fix, run outboxctl doctor."));
        });
    }

    /** Reads one property of a slot; empty if it has none. */
    public static Supplier<Optional<?>> ofSlot(
            DatabaseAddress database, String slot, Function<ReplicationSlot, Optional<?>> property) {
        return () -> {
            try (Connection connection = database.connect()) {
                return new CatalogReader(connection).slot(slot).flatMap(property);
            } catch (SQLException e) {
                throw new OperationException("Cannot read PostgreSQL at " + database + ": " + e.getMessage(), e);
            }
        };
    }

    /** Runs {@code cause}, and returns whether the observed value then changes in time. Fails if the task fails. */
    public boolean untilChanged(Supplier<Optional<?>> observed, Runnable cause) {
        Optional<?> before = observed.get();
        cause.run();
        untilRunning();
        return Poll.until(
                () -> isRunning()
                        && observed.get()
                                .filter(now -> !before.equals(Optional.of(now)))
                                .isPresent(),
                limit);
    }

    /** Notes the position of the running task. The result tells whether the task has advanced it since. */
    public BooleanSupplier observe(Supplier<Optional<?>> position) {
        return new TaskProgress(position, this::storedOffset)::hasAdvanced;
    }

    /** Returns whether the running task advances in time. Fails if the task fails. */
    public boolean untilProgress(BooleanSupplier hasAdvanced) {
        return Poll.until(() -> isRunning() && hasAdvanced.getAsBoolean(), limit);
    }

    /**
     * Returns whether the task keeps running for a moment with one {@code connection}. A failing task stores its last offset and
     * disconnects before Connect reports the failure, so progress alone does not show that it is alive.
     */
    public boolean untilSteady(Supplier<Optional<?>> connection) {
        return Poll.until(
                () -> {
                    Optional<?> first = connection.get();
                    return !Poll.until(
                            () -> !isRunning() || first.isEmpty() || !first.equals(connection.get()), STEADY);
                },
                limit);
    }

    public void untilRunning() {
        if (!Poll.until(this::isRunning, limit)) {
            ReportedState state = state();
            throw new OperationException(
                    "Connector %s is not running after %d s: %s.".formatted(name, limit.toSeconds(), state.states())
                            + (state.lacksTasks() ? " " + ReportedState.CHECK_ADVERTISED : ""));
        }
    }

    private Optional<?> storedOffset() {
        try {
            return Optional.of(connect.offsets(name));
        } catch (ConnectRestException e) {
            return Optional.empty();
        }
    }

    private boolean isRunning() {
        ReportedState state = state();
        if (state.hasFailed()) {
            onFailure.accept(state);
        }
        return state.isRunning();
    }

    private ReportedState state() {
        return connect.status(name).orElse(ReportedState.ABSENT);
    }

    /**
     * Tells a new task's progress from its predecessor's. A starting task confirms the offset that the previous one stored, so the
     * slot advances even if the new task fails on its first record. Not thread-safe.
     */
    static final class TaskProgress {

        private final Supplier<Optional<?>> position;
        private final Supplier<Optional<?>> storedOffset;
        private final Optional<?> inherited;

        private Optional<?> latest;
        private int advances;

        /** Create it once the new task runs. {@code storedOffset} is empty if it cannot be read, and may be slow. */
        TaskProgress(Supplier<Optional<?>> position, Supplier<Optional<?>> storedOffset) {
            this.position = position;
            this.storedOffset = storedOffset;
            this.inherited = storedOffset.get();
            this.latest = position.get();
        }

        /** Whether the position has advanced since the last call, to an offset that the new task stored. */
        boolean hasAdvanced() {
            Optional<?> now = position.get();
            if (now.isEmpty() || now.equals(latest)) {
                return false;
            }
            latest = now;
            advances++;
            Optional<?> stored = storedOffset.get();
            // Only the first advance can be to the inherited offset.
            return (stored.isEmpty() || inherited.isEmpty()) ? advances > 1 : !stored.equals(inherited);
        }
    }
}
