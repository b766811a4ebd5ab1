package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.Safeguard;

import java.util.Set;

/** Reports the safeguards that the task's latest offset lists as off. */
final class SafeguardChecks {
    /**
     * The safeguards that only an unsupported runtime turns off. The others can be off by a choice of settings or privileges, and
     * raise no alert.
     */
    private static final Set<Safeguard> OF_RUNTIME =
            Set.of(Safeguard.OUTPUT_GUARD, Safeguard.OUTAGE_WAIT, Safeguard.HEAP_LIMIT, Safeguard.KEEPALIVES);

    private SafeguardChecks() {}

    static void run(Pipeline pipeline, Facts facts, Findings out) {
        Set<Safeguard> off = facts.deployed()
                .filter(connector -> pipeline.usesOutboxConnector())
                .flatMap(ConnectorFacts::storedOffset)
                .map(ConnectorOffset::safeguardsOff)
                .orElse(Set.of());
        for (Safeguard safeguard : Safeguard.values()) {
            if (off.contains(safeguard)) {
                out.add(
                        OF_RUNTIME.contains(safeguard) ? Problem.Level.WARNING : Problem.Level.INFO,
                        "SAFEGUARD_OFF",
                        "the task runs without " + safeguard + ", so " + safeguard.consequence(),
                        safeguard.fix());
            }
        }
    }
}
