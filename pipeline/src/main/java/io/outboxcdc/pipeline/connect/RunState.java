package io.outboxcdc.pipeline.connect;

import com.fasterxml.jackson.databind.JsonNode;

import java.util.Arrays;

/** The state of one connector or task in Connect. */
public enum RunState {
    UNASSIGNED,
    RUNNING,
    PAUSED,
    /** Only a connector can be stopped. It then has no tasks. */
    STOPPED,
    FAILED,
    RESTARTING,
    /** Connect has reported no state, or one that this version does not know. */
    UNKNOWN;

    public static RunState of(String name) {
        return Arrays.stream(values())
                .filter(state -> state.name().equals(name))
                .findFirst()
                .orElse(UNKNOWN);
    }

    /** The state in the status of a connector or task. */
    public static RunState of(JsonNode instance) {
        return of(instance.path("state").asText());
    }
}
