package io.outboxcdc.health.verdict;

import io.outboxcdc.health.sample.HealthSample;
import io.outboxcdc.health.sample.HealthSample.DatabaseStatus;
import io.outboxcdc.health.state.EscalationPolicy;
import io.outboxcdc.health.state.Retention;
import io.outboxcdc.health.state.ServerFacts.Holder;
import io.outboxcdc.health.state.Steps;
import io.outboxcdc.health.state.WalCleanup;
import io.outboxcdc.health.state.WalHolder;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.postgres.slot.VacuumHorizon;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** What a single check says about a server, apart from the states of its watched slots. */
public final class ServerAdvice {

    private ServerAdvice() {}

    /** The faults with their remedies, then the notices. */
    public static List<String> of(HealthSample healthSample, Duration writerAge) {
        Set<String> advice = new LinkedHashSet<>();
        for (DatabaseStatus database : healthSample.databases()) {
            database.reading().value().ifPresent(server -> {
                server.harms().commits().delay().ifPresent(delay -> advice.add(delay.cause() + " " + delay.step()));
                server.harms().horizons().stream()
                        .filter(VacuumHorizon::isOld)
                        .forEach(horizon -> advice.add(horizon.cause() + " " + horizon.step()));
                WalCleanup.unblock(server)
                        .filter(remedy -> healthSample.slots().stream()
                                .noneMatch(slot -> slot.finding().next().contains(remedy)))
                        .ifPresent(advice::add);
                for (Holder holder : healthSample.otherHolders(database)) {
                    Retention retention = database.retention(holder);
                    if (retention.isCostly()) {
                        WalHolder.of(List.of(holder), server, writerAge)
                                .forEach(found -> advice.add("WAL from " + Words.duration(retention.ageSeconds())
                                        + " ago is held by " + found.who() + ". " + found.next()));
                    }
                }
                EscalationPolicy.limitAdvice(server, database.diskFullSeconds().orElse(Double.POSITIVE_INFINITY))
                        .map(Steps::paragraphs)
                        .ifPresent(advice::add);
            });
        }
        advice.addAll(healthSample.notices());
        return List.copyOf(advice);
    }
}
