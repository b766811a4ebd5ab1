package io.outboxcdc.pipeline.postgres.table;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.check.finding.CommandHints;
import io.outboxcdc.pipeline.model.Shard;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** What the audit found, with the command that resolves it. */
public final class AuditAdvice {

    private AuditAdvice() {}

    /** The findings for {@code doctor}. */
    public static List<Problem> findings(AuditFacts audit, Shard shard, String connector) {
        List<Problem> findings = new ArrayList<>();
        if (audit.missing().count() > 0) {
            findings.add(missing(audit, shard, connector));
        }
        unverified(audit, shard, connector).ifPresent(findings::add);
        audit.progress()
                .filter(AuditFacts.Progress::doubtful)
                .ifPresent(progress -> findings.add(new Problem(
                        "EVENTS_NOT_AUDITABLE",
                        Problem.Level.INFO,
                        "slot " + shard.base(),
                        "the audit cannot tell whether " + Words.count(progress.notAuditable(), "absent event")
                                + " were delivered: " + progress.doubt(),
                        "Their rows expire as usual. See docs/how-to/find-and-repair-events.md#audit-delivery.")));
        return findings;
    }

    public static Optional<Problem> unverified(AuditFacts audit, Shard shard, String connector) {
        return Optional.of(audit.unverified())
                .filter(kept -> kept.count() > 0)
                .map(kept -> Problem.warning(
                        "EVENTS_UNVERIFIED",
                        "slot " + shard.base(),
                        "retention keeps the rows of " + kept.describe(),
                        "Review them with outboxctl audit list" + CommandHints.option("--connector", connector)
                                + ", then replay or accept them."));
    }

    public static Problem missing(AuditFacts audit, Shard shard, String connector) {
        String repair = shard.all().stream()
                .map(each ->
                        shard.isPartial() ? each.connector(Shard.of(connector).base()) : connector)
                .map(name -> "outboxctl slot recover" + CommandHints.option("--connector", name))
                .collect(Collectors.joining("; "));
        return Problem.error(
                "EVENTS_MISSING",
                "slot " + shard.base(),
                "Kafka lacks " + audit.missing().describe("event"),
                "Run " + repair + " to replay them, or accept the loss with outboxctl audit accept --missing"
                        + CommandHints.option("--connector", connector) + ".");
    }
}
