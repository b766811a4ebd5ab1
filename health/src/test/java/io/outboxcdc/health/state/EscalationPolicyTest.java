package io.outboxcdc.health.state;

import org.junit.jupiter.api.Test;

import java.util.OptionalDouble;

import static io.outboxcdc.health.state.SampleBuilder.MB;
import static io.outboxcdc.health.state.SampleBuilder.healthy;
import static org.assertj.core.api.Assertions.assertThat;

class EscalationPolicyTest {

    private static final double SOON = EscalationPolicy.ACT.seconds() - 1;

    @Test
    void whicheverEndIsFirstCounts() {
        Forecast slotFirst = new Forecast(OptionalDouble.of(60), OptionalDouble.of(100_000));

        assertThat(EscalationPolicy.EMERGENCY.isReached(slotFirst)).isTrue();
        assertThat(EscalationPolicy.INVESTIGATE.isReached(Forecast.NONE)).isFalse();
    }

    @Test
    void theAdviceSaysWhetherTheSlotWouldBeLostByIt() {
        SampleBuilder disk = healthy().disk(100 * MB, 100 * MB);

        assertThat(EscalationPolicy.limitAdvice(disk.retained(50 * MB).server(), SOON))
                .hasValueSatisfying(advice -> assertThat(advice)
                        .contains("'88MB'", "lost only when it holds more")
                        .doesNotContain("pg_sleep", "CHECKPOINT", "too little room"));
        assertThat(EscalationPolicy.limitAdvice(disk.retained(95 * MB).server(), SOON))
                .hasValueSatisfying(
                        advice -> assertThat(advice).contains("is lost at the next checkpoint", "\nCHECKPOINT;"));
    }

    @Test
    void theAdvisedLimitIsNotFollowedByAdviceToRaiseIt() {
        Observation limited = healthy()
                .disk(100 * MB, 100 * MB)
                .slotLimit(88 * MB)
                .retained(95 * MB)
                .walStatus("unreserved")
                .build();

        assertThat(new StateDecision(Thresholds.USUAL).of(limited).next())
                .contains("\nCHECKPOINT;")
                .doesNotContain("Raise");
    }

    @Test
    void nothingEscalatesWhileTimeRemainsOrTheDiskSizeIsUnknown() {
        assertThat(EscalationPolicy.limitAdvice(
                        healthy().disk(100 * MB, 100 * MB).server(), SOON + 1))
                .isEmpty();
        assertThat(EscalationPolicy.limitAdvice(healthy().server(), SOON)).isEmpty();
    }
}
