package io.outboxcdc.sql.internal.task;

import java.util.Map;
import java.util.Optional;

/**
 * What an offset says about the holds.
 *
 * @param step the sequence number of the last change to the hold tables that the offset covers
 * @param version a database with fewer writes than this has lost some
 */
public record HoldPosition(long step, long version) {

    public static Optional<HoldPosition> of(Map<String, ?> offset) {
        return OffsetKey.HOLD_STEP
                .findNumber(offset)
                .flatMap(step ->
                        OffsetKey.HOLD_VERSION.findNumber(offset).map(version -> new HoldPosition(step, version)));
    }

    public void addTo(Map<String, Object> offset) {
        OffsetKey.HOLD_STEP.put(offset, step);
        OffsetKey.HOLD_VERSION.put(offset, version);
    }
}
