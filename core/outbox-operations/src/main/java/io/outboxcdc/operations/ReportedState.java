package io.outboxcdc.operations;

import com.fasterxml.jackson.databind.JsonNode;
import dev.failsafe.Failsafe;
import dev.failsafe.RetryPolicy;
import io.outboxcdc.admin.internal.state.ConnectorFacts;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The states that Connect reports for a connector and its tasks. During a configuration update, a rebalance or a worker's restart,
 * even a stopped or paused connector is reported as unassigned, and the REST API does not show the state to which it will return.
 */
public record ReportedState(String connector, List<String> tasks) {
    public static final ReportedState ABSENT = new ReportedState("", List.of());

    /** Why a command refuses a connector whose state {@linkplain #mayHideStop may hide a stop}. */
    public static final String NO_WORKER =
            "the connector is not assigned to a worker, so Connect does not show whether it was stopped."
                    + " Check the workers, and retry after their rebalance.";

    private static final Set<String> TRANSIENT = Set.of("UNASSIGNED", "RESTARTING");
    private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    public static ReportedState of(JsonNode status) {
        return new ReportedState(
                status.at("/connector/state").asText(), status.path("tasks").findValuesAsText("state"));
    }

    public static ReportedState of(ConnectorFacts facts) {
        return new ReportedState(
                facts.state(),
                facts.tasks().stream().map(ConnectorFacts.Task::state).toList());
    }

    /** Repeats a reading while its state is transient. Returns the last one if the state does not settle in time. */
    public static <T> T readSettled(Supplier<T> reader, Function<T, ReportedState> state) {
        RetryPolicy<T> whileTransient = RetryPolicy.<T>builder()
                .handleResultIf(reading -> state.apply(reading).isTransient())
                .abortOn(Exception.class)
                .withDelay(POLL_INTERVAL)
                .withMaxRetries(-1)
                .withMaxDuration(SETTLE_TIMEOUT)
                .build();
        return Failsafe.with(whileTransient).get(reader::get);
    }

    /** Whether the connector has no worker, and either no tasks, as after a stop, or only paused ones. */
    public boolean mayHideStop() {
        return isTransient() && tasks.stream().allMatch("PAUSED"::equals);
    }

    /** A task can keep running on one worker while its connector waits for another. */
    private boolean isTransient() {
        return TRANSIENT.contains(connector) && !tasks.contains("RUNNING");
    }
}
