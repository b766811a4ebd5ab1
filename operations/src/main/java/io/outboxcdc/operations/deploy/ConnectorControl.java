package io.outboxcdc.operations.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import io.outboxcdc.pipeline.Poll;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.check.finding.CommandHints;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.connect.RunState;
import io.outboxcdc.pipeline.connect.TaskWait;
import io.outboxcdc.pipeline.connect.reader.ConnectReader;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.Sql;
import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Lists, pauses, stops, resumes and restarts outbox connectors. {@code database} adds the slots' state. */
public record ConnectorControl(
        ConnectClient connect, Function<String, ConnectReader> readers, Optional<DatabaseAddress> database) {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String WAL = """
            SELECT pg_wal_lsn_diff(CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END, restart_lsn)::bigint,
                safe_wal_size FROM pg_replication_slots WHERE slot_name = ? AND restart_lsn IS NOT NULL""";

    /**
     * A connector and the WAL of its slot.
     *
     * @param state FAILED if a task has failed
     * @param slot empty for MySQL and MariaDB
     * @param retainedBytes null unless the database has the slot
     * @param remainingBytes until the slot is lost; null without a limit
     */
    @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
    public record Summary(
            String name,
            String state,
            String slot,
            @Nullable Long retainedBytes,
            @Nullable Long remainingBytes) {}

    /** The connectors that have an outbox router. */
    public List<Summary> list() {
        return connect.connectors().properties().stream()
                .filter(each -> !pipeline(each.getValue()).routers().isEmpty())
                .sorted(Map.Entry.comparingByKey())
                .map(each -> summary(each.getKey(), each.getValue()))
                .toList();
    }

    public Summary summary(String name) {
        return summary(name, read(name));
    }

    /** Waits until the connector and its tasks are paused. A failed task stays failed. */
    public void pause(String name) {
        connect.pause(name);
        BooleanSupplier paused =
                () -> connect.status(name).map(ReportedState::hasPaused).orElse(true);
        require(Poll.until(paused, LIMIT), name, "paused");
    }

    public void stop(String name) {
        require(connect.stop(name), name, "stopped");
    }

    /** Resumes a paused or stopped connector, and waits for its task. */
    public void resume(String name) {
        refuseIfSkipping(name);
        connect.resume(name);
        new TaskWait(connect, name, LIMIT).untilRunning();
    }

    /** Stops and resumes the connector, because after Connect's own restart request the old task's state passes for the new one's. */
    public void restart(String name) {
        // Only an assigned connector can recreate its task, whatever the task's state.
        ReportedState state = ReportedState.readSettled(
                () -> reportedState(connect.connectors().path(name)),
                found -> new ReportedState(name, found.connector(), "", List.of()));
        if (state.mayHideStop()) {
            throw new OperationException("Connector " + name + " is unchanged: " + ReportedState.NO_WORKER);
        }
        if (state.connector() == RunState.UNASSIGNED) {
            throw new OperationException("Connector " + name + " is unchanged: it has no worker. "
                    + ReportedState.AWAIT_WORKER
                    + (state.taskRuns()
                            ? " Its task may still deliver. " + ConnectorFacts.restartAloneAdvice(name)
                            : ""));
        }
        if (state.isHalted()) {
            throw new OperationException(CommandHints.ofConnector(name)
                    .complete("Connector " + name + " is " + state.connector()
                            + ". Find out why, then run outboxctl resume."));
        }
        Pipeline running = Pipeline.of(connect.config(name).orElse(Map.of()));
        if (state.taskRuns() || !state.hasFailed()) {
            UpdateChecks.droppedSlot("connector " + name, running).ifPresent(finding -> {
                throw new OperationException("Connector " + name + " is unchanged: " + finding);
            });
        }
        refuseIfSkipping(name);
        try (ResumeGuard guard = new ResumeGuard(connect, name, false)) {
            guard.stop();
            guard.resume();
        }
        new TaskWait(connect, name, LIMIT).untilRunning();
    }

    /** {@code OutboxConnector} checks its offset itself, but Debezium's connector would skip events silently. */
    private void refuseIfSkipping(String name) {
        Map<String, String> settings = connect.config(name).orElse(Map.of());
        Pipeline pipeline = Pipeline.of(settings);
        if (pipeline.usesOutboxConnector() || pipeline.readsBinlog()) {
            return;
        }
        DatabaseAddress address = database.orElseThrow(() -> new OperationException("Connector " + name
                + " does not check that its slot continues at its offset. Pass --jdbc-url, so that this command can."));
        DeploymentRequest request =
                new DeploymentRequest(name, settings, Optional.of(address), Optional.empty(), Set.of());
        for (Problem finding : new Deployment(connect, readers.apply(name), request).checkOffset()) {
            if (finding.blocksDeployment()) {
                throw new OperationException(
                        CommandHints.ofConnector(name).complete("Connector " + name + " is unchanged: " + finding));
            }
        }
    }

    private static void require(boolean done, String name, String state) {
        if (!done) {
            throw new OperationException("Connector " + name + " has not " + state + " yet. Check the worker's log.");
        }
    }

    private JsonNode read(String name) {
        return ReportedState.readSettled(() -> connect.connectors().path(name), ConnectorControl::reportedState);
    }

    private static ReportedState reportedState(JsonNode connector) {
        return ReportedState.of(connector.path("status"));
    }

    private Summary summary(String name, JsonNode connector) {
        String state = reportedState(connector).summary().name();
        Pipeline pipeline = pipeline(connector);
        String slot = pipeline.readsBinlog() ? "" : pipeline.slot().orElse("?");
        Summary withoutWal = new Summary(name, state, slot, null, null);
        if (database.isEmpty()) {
            return withoutWal;
        }
        try (Connection connection = database.get().connect(Map.of("loginTimeout", "3", "socketTimeout", "3"))) {
            return Sql.first(
                            connection,
                            WAL,
                            row -> new Summary(name, state, slot, row.getLong(1), row.getObject(2, Long.class)),
                            slot)
                    .orElse(withoutWal);
        } catch (SQLException e) {
            // A connector is often stopped because its database is down.
            return withoutWal;
        }
    }

    private static Pipeline pipeline(JsonNode connector) {
        return Pipeline.of(ConnectClient.settings(connector.at("/info/config")));
    }
}
