package io.outboxcdc.bench.pipeline;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

class PlanTest {

    @Test
    void eachContenderRunsFirstOnce() {
        Plan plan = plan(9, 9, Map.of());

        assertThat(IntStream.range(0, 9)
                        .mapToObj(round ->
                                plan.order(Scenario.DRAIN_240B_X10, round).get(0)))
                .containsExactly(Publisher.values());
    }

    @Test
    void onlyFiguresWithATargetGetTheLaterRounds() {
        Plan plan = plan(3, 1, Map.of());

        assertThat(plan.order(Scenario.LATENCY, 0)).contains(Publisher.RELAY);
        assertThat(plan.order(Scenario.LATENCY, 1)).containsExactly(Publisher.STOCK_TUNED, Publisher.OURS);
        assertThat(plan.order(Scenario.LATENCY, 3)).isEmpty();
        assertThat(plan(3, 1, Map.of(Scenario.LATENCY, 1)).order(Scenario.LATENCY, 1))
                .isEmpty();
        assertThat(plan.order(Scenario.LATENCY_10, 1)).isEmpty();
    }

    @Test
    void theDocumentedRunComparesBothConnectorsInEveryRound() throws IOException {
        List<String> documented = Pattern.compile("(?m)^  --scenario (\\S+)")
                .matcher(Files.readString(Path.of("../../docs/internals/measurements.md")))
                .results()
                .flatMap(option -> Stream.of(option.group(1).split(",", -1)))
                .toList();

        assertThat(Stream.of(Scenario.values()).filter(scenario -> documented.contains(scenario.toString())))
                .isNotEmpty()
                .hasSameSizeAs(documented)
                .allSatisfy(scenario -> assertThat(plan(5, 1, Map.of()).order(scenario, 4))
                        .contains(Publisher.OURS, Publisher.STOCK_TUNED));
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = "(LATENCY|AT_LEAST_ONCE)_\\d+")
    void aLatencyScenarioWritesTheRateInItsName(Scenario scenario) {
        assertThat(scenario.toString()).endsWith("-" + scenario.transactionsPerSecond() * scenario.rowsPerTransaction);
    }

    @Test
    void theRoundsOfEachContenderAddUpTo20000Events() {
        Plan plan = plan(5, 1, Map.of(Scenario.LATENCY_2000, 3));

        assertThat(plan.secondsOf(Scenario.LATENCY_200, Publisher.OURS)).isEqualTo(20);
        assertThat(plan.secondsOf(Scenario.LATENCY_200, Publisher.STOCK_DEFAULT))
                .isEqualTo(100);
        assertThat(plan.secondsOf(Scenario.LATENCY_2000, Publisher.OURS)).isEqualTo(4);
    }

    @Test
    void aContenderOutsideItsScenariosMeasuresNothing() {
        assertThat(planOfRelay(Scenario.HELD).measuresAnything()).isFalse();
        assertThat(planOfRelay(Scenario.WRITER).measuresAnything()).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void payloadsDifferAndHaveTheStatedSize(Scenario scenario) {
        assertThat(Orders.ofSize(scenario.payloadBytes))
                .doesNotHaveDuplicates()
                .allSatisfy(json -> assertThat(json).hasSize(scenario.payloadBytes));
    }

    private static Plan plan(int rounds, int otherRounds, Map<Scenario, Integer> maxRounds) {
        return new Plan(Set.of(), EnumSet.allOf(Publisher.class), rounds, otherRounds, maxRounds, 1000, 1, false);
    }

    private static Plan planOfRelay(Scenario scenario) {
        return new Plan(Set.of(scenario), Set.of(Publisher.RELAY), 1, 1, Map.of(), 1000, 1, false);
    }
}
