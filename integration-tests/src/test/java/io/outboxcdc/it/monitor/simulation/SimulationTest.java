package io.outboxcdc.it.monitor.simulation;

import org.junit.jupiter.api.Test;

/** In a short simulation, the monitor never pages for a healthy slot, and pages in time before a loss. */
class SimulationTest {

    @Test
    void aFewDaysPageOnlyForHarmAndInTime() {
        new Simulation(0, 12).assertGuarantees();
    }
}
