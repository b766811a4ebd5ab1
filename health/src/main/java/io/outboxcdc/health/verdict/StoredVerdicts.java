package io.outboxcdc.health.verdict;

import io.outboxcdc.health.sample.SlotStatus;
import io.outboxcdc.health.state.SlotFacts;
import io.outboxcdc.health.state.SlotState;
import io.outboxcdc.health.state.StateFinding;
import io.outboxcdc.health.state.TimeLag;
import io.outboxcdc.pipeline.postgres.slot.MonitorReport;
import io.outboxcdc.pipeline.postgres.slot.MonitorReport.Verdict;
import io.outboxcdc.pipeline.postgres.slot.Presence;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Passes a slot's verdict from the monitor to {@code status}. Only a slot's history tells whether it stalls, and how old its lag is.
 * The command still reads everything else, so it reports a fault that the monitor has yet to sample.
 */
public final class StoredVerdicts {

    /** A monitor renews its report every ten seconds. */
    private static final Duration FRESH = Duration.ofSeconds(15);

    private StoredVerdicts() {}

    public static @Nullable Verdict of(SlotStatus slot) {
        StateFinding finding = slot.finding();
        TimeLag lag = slot.measures().lag();
        return slot.observation()
                .slot()
                .map(facts -> new Verdict(
                        finding.state().name(),
                        finding.cause(),
                        finding.next(),
                        lag.seconds(),
                        lag.atLeast(),
                        facts.walsender().map(SlotFacts.Walsender::pid).orElse(0),
                        String.valueOf(facts.confirmed().orElse(null))))
                .orElse(null);
    }

    /** The slot with a monitor's verdict; empty if its own sample shows a fault, or if no verdict is fresh and still fits it. */
    static Optional<SlotStatus> adopt(SlotStatus own, List<Presence.Instance<MonitorReport>> monitors) {
        Verdict sampled = of(own);
        if (sampled == null || own.finding().state() != SlotState.OK) {
            return Optional.empty();
        }
        for (Presence.Instance<MonitorReport> monitor : monitors) {
            Verdict stored = monitor.report().map(MonitorReport::verdict).orElse(null);
            if (stored == null || monitor.age().compareTo(FRESH) > 0 || stored.reader() != sampled.reader()) {
                continue;
            }
            for (SlotState state : SlotState.values()) {
                boolean fits = switch (state.impact()) {
                    case NONE, BEHIND -> !stored.lagAtLeast();
                    case STALLED -> stored.confirmed().equals(sampled.confirmed());
                    default -> false;
                };
                if (fits && state.name().equals(stored.state())) {
                    return Optional.of(sampled.lagAtLeast() ? with(own, state, stored) : own);
                }
            }
        }
        return Optional.empty();
    }

    private static SlotStatus with(SlotStatus own, SlotState state, Verdict stored) {
        SlotStatus.Measures measures = own.measures();
        return new SlotStatus(
                state == SlotState.OK ? own.finding() : new StateFinding(state, stored.cause(), stored.next()),
                own.since(),
                own.observation(),
                new SlotStatus.Measures(
                        measures.facts(),
                        measures.retainedBytes(),
                        measures.unconfirmedBytes(),
                        measures.heldBeforeConfirmBytes(),
                        new TimeLag(stored.lagSeconds(), stored.lagAtLeast()),
                        measures.offsetGapBytes(),
                        measures.offsetAheadBytes(),
                        measures.growth(),
                        measures.forecast(),
                        measures.spilledRecently()));
    }
}
