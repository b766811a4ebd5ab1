package io.outboxcdc.health.internal.verdict;

import io.outboxcdc.admin.internal.state.Words;
import io.outboxcdc.health.internal.sample.Snapshot;
import io.outboxcdc.health.internal.sample.Snapshot.DatabaseStatus;
import io.outboxcdc.health.internal.state.EscalationPolicy;
import io.outboxcdc.health.internal.state.Remedy;
import io.outboxcdc.health.internal.state.Retention;
import io.outboxcdc.health.internal.state.ServerFacts.Holder;
import io.outboxcdc.health.internal.state.WalCleanup;
import io.outboxcdc.health.internal.state.WalHolder;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** What a single check says about a server, apart from its watched slots. */
public final class ServerAdvice {

    private ServerAdvice() {}

    /** The faults with their remedies, then the notices. */
    public static List<String> of(Snapshot snapshot, Duration writerAge) {
        Set<String> advice = new LinkedHashSet<>();
        for (DatabaseStatus database : snapshot.databases()) {
            database.reading().value().ifPresent(server -> {
                WalCleanup.unblock(server)
                        .filter(remedy -> snapshot.slots().stream()
                                .noneMatch(slot -> slot.finding().next().contains(remedy)))
                        .ifPresent(advice::add);
                for (Holder holder : snapshot.otherHolders(database)) {
                    Retention retention = database.retention(holder);
                    if (retention.isCostly()) {
                        WalHolder.of(List.of(holder), server, writerAge)
                                .forEach(found -> advice.add("WAL from " + Words.duration(retention.ageSeconds())
                                        + " ago is held by " + found.who() + ". " + found.next()));
                    }
                }
                EscalationPolicy.limitAdvice(server, database.diskFullSeconds().orElse(Double.POSITIVE_INFINITY))
                        .map(Remedy::paragraphs)
                        .ifPresent(advice::add);
            });
        }
        advice.addAll(snapshot.notices());
        return List.copyOf(advice);
    }
}
