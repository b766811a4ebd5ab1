package io.outboxcdc.pipeline.postgres.slot;

import io.outboxcdc.pipeline.Problem;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;

import static org.assertj.core.api.Assertions.assertThat;

class VacuumHorizonTest {

    @Test
    void eitherHorizonOfASlotCanBlockVacuum() {
        SlotHarms harms = new SlotHarms(
                SynchronousCommits.NONE,
                List.of(
                        new VacuumHorizon("long_query", false, true, 40_000_000, 0),
                        new VacuumHorizon("db2", false, true, 1_600_000_000, 10),
                        new VacuumHorizon("etl", true, false, 0, 60_000_000)));

        assertThat(harms.findings()).extracting(Problem::subject).containsExactly("slot db2", "slot etl");
        assertThat(harms.findings()).noneMatch(Problem::blocksDeployment);
    }

    @ParameterizedTest
    @CsvSource({
        "false, false, 1600000000, true",
        "false, false, 60000000, false",
        "false, true, 1600000000, false",
        "true, false, 1600000000, false"
    })
    void aDropIsOfferedOnlyForAnAbsentStandbyNearWraparound(
            boolean logical, boolean active, long age, boolean offered) {
        VacuumHorizon horizon = new VacuumHorizon("db2", logical, active, 0, age);

        assertThat(horizon.lastResort().isPresent()).isEqualTo(offered);
    }
}
