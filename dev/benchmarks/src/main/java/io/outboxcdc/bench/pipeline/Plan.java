package io.outboxcdc.bench.pipeline;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * What a run measures, and for how long.
 *
 * @param backlog events in a backlog of small payloads
 * @param warmUps unmeasured drains for each contender
 * @param seconds length of a latency trial
 */
public record Plan(
        Set<Scenario> scenarios, Set<Publisher> publishers, int rounds, int backlog, int warmUps, int seconds) {

    public static Plan full(Set<Scenario> scenarios, Set<Publisher> publishers, int rounds) {
        return new Plan(scenarios, publishers, rounds, 150_000, 3, 6);
    }

    public static Plan quick(Set<Scenario> scenarios, Set<Publisher> publishers, int rounds) {
        return new Plan(scenarios, publishers, rounds, 30_000, 1, 2);
    }

    int events(Scenario scenario) {
        if (scenario == Scenario.LATENCY) {
            return 1;
        }
        return scenario.payloadBytes > 1000 ? backlog / 6 : backlog;
    }

    /** Rotates the contenders, so that none always runs first. */
    List<Publisher> order(int round) {
        List<Publisher> order = new ArrayList<>(new TreeSet<>(publishers));
        Collections.rotate(order, -round);
        return order;
    }
}
