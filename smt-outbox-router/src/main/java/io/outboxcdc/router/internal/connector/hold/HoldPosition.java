package io.outboxcdc.router.internal.connector.hold;

import java.util.Map;
import java.util.Optional;

/**
 * What an offset says about the holds.
 *
 * @param step the sequence number of the last change to the hold tables that the offset covers
 * @param version a database with fewer writes than this has lost some
 */
record HoldPosition(long step, long version) {

    static final String STEP = "outbox_hold_step";
    static final String VERSION = "outbox_hold_version";

    static Optional<HoldPosition> of(Map<String, ?> offset) {
        return offset.get(STEP) instanceof Number step && offset.get(VERSION) instanceof Number version
                ? Optional.of(new HoldPosition(step.longValue(), version.longValue()))
                : Optional.empty();
    }
}
