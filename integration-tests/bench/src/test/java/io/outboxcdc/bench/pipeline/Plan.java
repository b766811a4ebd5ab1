package io.outboxcdc.bench.pipeline;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * What a run measures, and for how long.
 *
 * @param otherRounds replaces {@code rounds} for figures that have no target
 * @param maxRounds limits the rounds of single scenarios
 * @param backlog events in a backlog of small payloads
 * @param seconds minimum length of a latency trial
 * @param quick whether to shorten the warm-up, the latency trials and the held scenario
 */
public record Plan(
        Set<Scenario> scenarios,
        Set<Publisher> publishers,
        int rounds,
        int otherRounds,
        Map<Scenario, Integer> maxRounds,
        int backlog,
        int seconds,
        boolean quick) {

    /** With fewer events, a single pause of the garbage collector decides a p99. */
    private static final int POOLED_EVENTS = 20_000;

    /** The length of a latency trial, so that a contender's rounds together measure {@link #POOLED_EVENTS}. */
    int secondsOf(Scenario scenario, Publisher publisher) {
        // At ten events per second, that would take half an hour for each contender.
        if (quick || scenario == Scenario.LATENCY_10) {
            return seconds;
        }
        double eventsPerRound = (double) POOLED_EVENTS / roundsOf(scenario, scenario.hasTarget(publisher));
        int eventsPerSecond = scenario.transactionsPerSecond() * scenario.rowsPerTransaction;
        return Math.max(seconds, (int) Math.ceil(eventsPerRound / eventsPerSecond));
    }

    /** Events that wait for one dead letter. */
    int held() {
        return quick ? 30_000 : 1_000_000;
    }

    /** Unmeasured drains for each contender. */
    int warmUps() {
        return quick ? 1 : 3;
    }

    int roundsOf(Scenario scenario, boolean hasTarget) {
        return Math.min(hasTarget ? rounds : otherRounds, maxRounds.getOrDefault(scenario, Integer.MAX_VALUE));
    }

    /** Whether a selected scenario has a selected contender. */
    public boolean measuresAnything() {
        return scenarios.stream().anyMatch(this::measures);
    }

    boolean measures(Scenario scenario) {
        return scenario == Scenario.WRITER || !order(scenario, 0).isEmpty();
    }

    /** The backlog that a trial starts with. One event per topic shows that the contender is streaming. */
    int events(Scenario scenario) {
        return switch (scenario.kind) {
            case DRAIN, MEMORY -> backlog / slowdownOf(scenario);
            case LATENCY, IDLE, HELD, WRITER -> scenario.shape.topics();
        };
    }

    private static int slowdownOf(Scenario scenario) {
        if (scenario.payloadBytes > 1000) {
            return 6;
        }
        return scenario.shape.brokers() == Brokers.DISTANT ? 3 : 1;
    }

    /** The length of a trial that measures a mean, which needs less time than a percentile. */
    int shortSeconds() {
        return Math.max(2, seconds / 5);
    }

    /** The contenders of a round, rotated so that none always runs first. Empty after the last round. */
    List<Publisher> order(Scenario scenario, int round) {
        List<Publisher> order = new ArrayList<>(new TreeSet<>(publishers));
        order.removeIf(publisher ->
                !scenario.includes(publisher) || round >= roundsOf(scenario, scenario.hasTarget(publisher)));
        Collections.rotate(order, -round);
        return order;
    }
}
