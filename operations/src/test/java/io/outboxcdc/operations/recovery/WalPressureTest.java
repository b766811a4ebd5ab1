package io.outboxcdc.operations.recovery;

import io.outboxcdc.operations.recovery.WalPressure.Holder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.List;
import java.util.OptionalDouble;
import java.util.OptionalLong;

import static org.assertj.core.api.Assertions.assertThat;

class WalPressureTest {
    private static final long GB = 1L << 30;

    /** Sizes are in GB, and checkpoints are five minutes apart. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            # case                                  | ours | other | room | seconds | flag     | step
            a short stall                           |    1 |     0 |  100 |         |          | NONE
            a restart during a burst                |   10 |     0 |  100 |      60 |          | NONE
            data fills the disk                     |    1 |     0 |    5 |      60 |          | NONE
            a quarter of the room                   |   25 |     0 |  100 |         |          | NONE
            more than two checkpoints are left      |   50 |     0 |  100 |     661 |          | NONE
            two checkpoints are left                |   50 |     0 |  100 |     660 |          | DROP
            the reserve is untouched                |   79 |     0 |  100 |   86400 |          | NONE
            the reserve is reached slowly           |   80 |     0 |  100 |   86400 |          | DROP
            the reserve is reached with no forecast |   80 |     0 |  100 |         |          | DROP
            an unknown disk below the page          |   49 |     0 |      |         |          | NONE
            an unknown disk at the page             |   50 |     0 |      |         |          | DROP
            the server has a limit that fits        |   90 |     0 |  100 |      60 | limited  | NONE
            the connector catches up in time        |   50 |     0 |  100 |         | delivers | NONE
            the connector delivers too slowly       |   90 |     0 |  100 |      60 | delivers | KEEP
            another slot is older                   |   80 |    81 |  100 |         |          | KEEP
            an older slot fills the disk            |   30 |    90 |  100 |         |          | KEEP
            an older slot while there is time       |   30 |    40 |  100 |         |          | NONE
            another slot is nearly as old           |   80 |    56 |  100 |         |          | KEEP
            another slot is much younger            |   80 |    55 |  100 |         |          | DROP
            another shard is as old                 |   80 |    80 |  100 |         | sibling  | DROP
            another shard is older                  |   80 |    81 |  100 |         | sibling  | KEEP
            """)
    void theSlotGoesOnlyAsALastStepThatHelps(
            String name,
            long ours,
            long other,
            @Nullable Long room,
            @Nullable Double seconds,
            @Nullable String flag,
            String step) {
        WalPressure pressure = new WalPressure(
                ours * GB,
                List.of(new Holder("slot other", other * GB, "sibling".equals(flag))),
                room == null ? OptionalLong.empty() : OptionalLong.of(room * GB),
                seconds == null ? OptionalDouble.empty() : OptionalDouble.of(seconds),
                "limited".equals(flag),
                "delivers".equals(flag));

        String decision = pressure.objection().isEmpty() ? "DROP" : "KEEP";

        assertThat(pressure.isDue(Duration.ofMinutes(5)) ? decision : "NONE").isEqualTo(step);
    }
}
