package io.outboxcdc.health.metric;

import java.util.Map;

/** The monitor's actions since its start. Restarts are by {@code cluster/connector}; recent means 15 minutes. */
public record ActionCounts(Map<Outcome, Long> actions, Map<String, Long> restarts, Map<String, Long> restartsRecently) {

    public record Outcome(String action, String result) {}
}
