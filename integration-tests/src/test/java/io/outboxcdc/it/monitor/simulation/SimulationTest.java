package io.outboxcdc.it.monitor.simulation;

import org.junit.jupiter.api.Test;

/** What would break: the monitor pages for a healthy slot, or too late for one that is then lost. */
class SimulationTest {

    @Test
    void aFewDaysPageOnlyForHarmAndInTime() {
        new Simulation(0, 12).assertGuarantees();
    }
}
