package io.outboxcdc.it.faults;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@link HoldFaults} with one worker kill and exactly-once delivery. */
@Tag("ci")
class HoldFaultsShortIT {

    @Test
    void eachAggregatesVersionsArriveWithoutAGap() throws Exception {
        try (FaultStack stack = FaultStack.start(Profile.EXACTLY_ONCE)) {
            new HoldFaults(stack, Profile.EXACTLY_ONCE).assertNoGapAfter(1);
        }
    }
}
