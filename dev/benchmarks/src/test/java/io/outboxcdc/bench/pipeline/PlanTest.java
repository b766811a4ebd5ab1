package io.outboxcdc.bench.pipeline;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.EnumSet;
import java.util.Set;
import java.util.stream.IntStream;

import static org.assertj.core.api.Assertions.assertThat;

class PlanTest {

    @Test
    void eachContenderRunsFirstOnce() {
        Plan plan = Plan.full(Set.of(), EnumSet.allOf(Publisher.class), 5);

        assertThat(IntStream.range(0, 5).mapToObj(round -> plan.order(round).get(0)))
                .containsExactly(Publisher.values());
    }

    @ParameterizedTest
    @EnumSource
    void payloadsDifferAndHaveTheStatedSize(Scenario scenario) {
        assertThat(Orders.ofSize(scenario.payloadBytes))
                .doesNotHaveDuplicates()
                .allSatisfy(json -> assertThat(json).hasSize(scenario.payloadBytes));
    }
}
