package io.outboxcdc.it.monitor.simulation;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Writes the figures of the monitor's reference page to {@code target/slot-simulation.txt}. They do not depend on the machine. */
@Tag("benchmark")
class SimulationBenchmarkIT {

    @Test
    void aThousandDaysPageOnlyForHarmAndInTime() throws IOException {
        Simulation simulation =
                new Simulation(Integer.getInteger("simulation.seed", 0), Integer.getInteger("simulation.days", 1000));

        Files.writeString(Path.of("target", "slot-simulation.txt"), simulation.report());
        simulation.assertGuarantees();
    }
}
