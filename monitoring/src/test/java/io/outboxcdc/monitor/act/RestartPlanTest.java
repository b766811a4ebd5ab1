package io.outboxcdc.monitor.act;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

import static org.assertj.core.api.Assertions.assertThat;

/** When a failed connector is started again. The deeds themselves are tested on a real worker. */
class RestartPlanTest {

    private static final Instant BEGIN = Instant.parse("2026-03-01T12:00:00Z");

    private final RestartPlan plan = new RestartPlan();

    @Test
    void thePausesGrow() {
        List<Long> restarts = new ArrayList<>();
        for (long second = 0; second < 3600; second++) {
            Instant now = BEGIN.plusSeconds(second);
            plan.failed(now);
            if (plan.isDue(now)) {
                plan.attempted(now, true);
                restarts.add(second);
            }
        }

        assertThat(restarts).startsWith(5L, 36L, 157L, 458L, 1359L, 2260L);
    }

    @Test
    void halfAnHourOfHealthResetsThePlan() {
        restartAt(0, 30);

        plan.healthy(BEGIN.plusSeconds(60));
        plan.healthy(BEGIN.plusSeconds(60 + 1799));
        assertThat(plan.tries()).isEqualTo(2);

        plan.healthy(BEGIN.plusSeconds(60 + 1800));
        assertThat(plan.tries()).isZero();
    }

    @Test
    void healthThatIsBrokenOffDoesNotCount() {
        restartAt(0);

        plan.healthy(BEGIN.plusSeconds(60));
        plan.failed(BEGIN.plusSeconds(1000));
        plan.healthy(BEGIN.plusSeconds(1860));

        assertThat(plan.tries()).isEqualTo(1);
    }

    @Test
    void aDatabaseRestartResetsThePlan() {
        plan.seenDatabase(BEGIN);
        restartAt(0, 30);

        plan.seenDatabase(BEGIN);
        plan.failed(BEGIN.plusSeconds(60));
        assertThat(plan.isDue(BEGIN.plusSeconds(65))).isFalse();

        plan.seenDatabase(BEGIN.plusSeconds(61));
        assertThat(plan.isDue(BEGIN.plusSeconds(65))).isTrue();
    }

    @Test
    void aClockThatWasSetBackDoesNotPutARestartOff() {
        plan.failed(BEGIN.plusSeconds(3600));
        plan.failed(BEGIN);
        plan.failed(BEGIN.plusSeconds(5));

        assertThat(plan.isDue(BEGIN.plusSeconds(5))).isTrue();
    }

    @Test
    void restartsOfTheLastQuarterOfAnHourAreCounted() {
        restartAt(0, 600);

        assertThat(plan.recentAt(BEGIN.plusSeconds(601))).hasSize(2);
        assertThat(plan.recentAt(BEGIN.plusSeconds(900))).hasSize(1);
    }

    private void restartAt(long... seconds) {
        for (long second : seconds) {
            plan.attempted(BEGIN.plusSeconds(second), true);
        }
    }
}
