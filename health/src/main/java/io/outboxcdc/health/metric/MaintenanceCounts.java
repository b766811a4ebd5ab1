package io.outboxcdc.health.metric;

import java.util.Optional;

/** One database's maintenance runs since the monitor started, and the failure of the last one. */
public record MaintenanceCounts(long done, long failed, Optional<String> failure) {

    public static final MaintenanceCounts NONE = new MaintenanceCounts(0, 0, Optional.empty());

    public MaintenanceCounts afterDone() {
        return new MaintenanceCounts(done + 1, failed, Optional.empty());
    }

    public MaintenanceCounts afterFailed(String why) {
        return new MaintenanceCounts(done, failed + 1, Optional.of(why));
    }
}
