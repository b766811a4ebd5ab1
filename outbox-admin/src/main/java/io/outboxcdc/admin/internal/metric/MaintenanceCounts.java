package io.outboxcdc.admin.internal.metric;

import java.util.Optional;

/**
 * What became of the rounds of upkeep of one database since the monitor was started.
 *
 * @param failure why the last round failed; empty when it did not
 */
public record MaintenanceCounts(long done, long failed, Optional<String> failure) {

    /** No round yet. */
    public static final MaintenanceCounts NONE = new MaintenanceCounts(0, 0, Optional.empty());

    /** After a round that went well. */
    public MaintenanceCounts afterDone() {
        return new MaintenanceCounts(done + 1, failed, Optional.empty());
    }

    /** After a round that failed. */
    public MaintenanceCounts afterFailed(String why) {
        return new MaintenanceCounts(done, failed + 1, Optional.of(why));
    }
}
