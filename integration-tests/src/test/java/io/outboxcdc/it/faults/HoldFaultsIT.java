package io.outboxcdc.it.faults;

import org.junit.jupiter.api.Test;

/** {@link HoldFaults} with many worker kills, in both delivery modes. */
class HoldFaultsIT extends PipelineTrials {

    @Test
    void eachAggregatesVersionsArriveWithoutAGap() throws Exception {
        new HoldFaults(stack, profile).assertNoGapAfter(Integer.getInteger("faults.rounds", 10));
    }
}
