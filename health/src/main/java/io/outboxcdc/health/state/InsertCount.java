package io.outboxcdc.health.state;

import java.util.Optional;

/** Rows inserted into the outboxes, from the server's statistics. These lag by some seconds and include rolled-back rows. */
public record InsertCount(long rows, long millis) {

    /** Empty if no time has passed, or a dropped partition or a statistics reset lowered the count. */
    public Optional<Double> perSecondSince(InsertCount earlier) {
        return millis > earlier.millis && rows >= earlier.rows
                ? Optional.of((rows - earlier.rows) * 1000.0 / (millis - earlier.millis))
                : Optional.empty();
    }
}
