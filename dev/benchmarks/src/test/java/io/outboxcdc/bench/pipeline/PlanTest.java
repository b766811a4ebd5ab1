package io.outboxcdc.bench.pipeline;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

import static org.assertj.core.api.Assertions.assertThat;

class PlanTest {

    @Test
    void eachContenderRunsFirstOnce() {
        Plan plan = Plan.full(Set.of(), EnumSet.allOf(Publisher.class), 6);

        assertThat(IntStream.range(0, 6)
                        .mapToObj(round ->
                                plan.order(Scenario.DRAIN_240B_X10, round).get(0)))
                .containsExactly(Publisher.values());
    }

    @Test
    void onlyFiguresWithATargetGetTheLaterRounds() {
        Plan plan = Plan.full(Set.of(), EnumSet.allOf(Publisher.class), 3).withOtherRounds(1);

        assertThat(plan.order(Scenario.LATENCY, 0)).contains(Publisher.RELAY);
        assertThat(plan.order(Scenario.LATENCY, 1)).containsExactly(Publisher.STOCK_TUNED, Publisher.OURS);
        assertThat(plan.order(Scenario.LATENCY, 3)).isEmpty();
        assertThat(plan.withMaxRounds(Map.of(Scenario.LATENCY, 1)).order(Scenario.LATENCY, 1))
                .isEmpty();
        assertThat(plan.order(Scenario.LATENCY_10, 1)).isEmpty();
    }

    @Test
    void aContenderOutsideItsScenariosMeasuresNothing() {
        assertThat(Plan.full(Set.of(Scenario.HELD), Set.of(Publisher.RELAY), 1).measuresAnything())
                .isFalse();
        assertThat(Plan.full(Set.of(Scenario.WRITER), Set.of(Publisher.RELAY), 1)
                        .measuresAnything())
                .isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void payloadsDifferAndHaveTheStatedSize(Scenario scenario) {
        assertThat(Orders.ofSize(scenario.payloadBytes))
                .doesNotHaveDuplicates()
                .allSatisfy(json -> assertThat(json).hasSize(scenario.payloadBytes));
    }
}
