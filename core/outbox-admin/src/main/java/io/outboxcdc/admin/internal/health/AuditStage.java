package io.outboxcdc.admin.internal.health;

import io.outboxcdc.admin.check.Finding;
import io.outboxcdc.admin.internal.state.AuditFacts;
import io.outboxcdc.admin.internal.state.ExpectedSlot;
import io.outboxcdc.admin.internal.state.Observation;
import io.outboxcdc.admin.internal.state.Words;
import io.outboxcdc.admin.model.Shard;

import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The audit's part of the verdict. What it could not verify is neither healthy nor a fault. */
public final class AuditStage {

    private static final String NAME = "Audit";

    private AuditStage() {}

    static Stage of(Observation sample) {
        return sample.server()
                .value()
                .map(server -> server.audits().get(sample.expected().slot()))
                .filter(audit -> !sample.isRelayed() || audit.missing().count() > 0)
                .map(audit -> of(audit, sample.expected()))
                .orElseGet(() -> notAudited(sample.isRelayed() ? AuditFacts.RELAYED : "the database cannot be read"));
    }

    public static Stage of(AuditFacts audit, ExpectedSlot slot) {
        if (audit.missing().count() > 0) {
            return new Stage(NAME, Health.FAILING, missing(audit, slot));
        }
        if (audit.duplicated().count() > 0) {
            return new Stage(NAME, Health.DEGRADED, duplicated(audit));
        }
        if (audit.progress().isEmpty()) {
            return notAudited(audit.obstacle().isEmpty() ? "starting" : audit.obstacle());
        }
        AuditFacts.Progress progress = audit.progress().get();
        String detail = Words.count(progress.verified(), "event") + " verified from "
                + progress.since().truncatedTo(ChronoUnit.SECONDS)
                + " until " + Words.duration(progress.ageSeconds()) + " ago"
                + (progress.notAuditable() > 0
                        ? "; " + progress.notAuditable() + " not audited: " + progress.doubt()
                        : "")
                + reason(audit, progress).map("; "::concat).orElse("")
                + (audit.isStalled() ? "; retention keeps later rows" : "")
                + unverified(audit, Shard.of(slot.slot()), connector(slot))
                        .map(kept -> "; " + kept.problem() + ". " + kept.fix())
                        .orElse("");
        boolean advancing = progress.ageSeconds() < AuditFacts.STALE_SECONDS && !audit.isBlocked();
        return new Stage(
                NAME,
                advancing
                                && progress.verified() > 0
                                && !progress.doubtful()
                                && audit.unverified().count() == 0
                        ? Health.HEALTHY
                        : Health.NOT_MONITORED,
                detail);
    }

    private static Optional<String> reason(AuditFacts audit, AuditFacts.Progress progress) {
        if (!audit.obstacle().isEmpty()) {
            return Optional.of(audit.obstacle());
        }
        if (progress.ageSeconds() >= AuditFacts.STALE_SECONDS) {
            return Optional.of("catching up after a long transaction, a backlog or a pause");
        }
        return progress.verified() + progress.unverified() == 0
                ? Optional.of("no committed event has been compared yet")
                : Optional.empty();
    }

    /** Names the events, the repair, and how to accept their loss. */
    public static String missing(AuditFacts audit, ExpectedSlot slot) {
        Finding finding = missing(audit, Shard.of(slot.slot()), connector(slot));
        return finding.problem() + ". " + finding.fix();
    }

    /** The findings for {@code doctor}. */
    public static List<Finding> findings(AuditFacts audit, Shard shard, String connector) {
        List<Finding> findings = new ArrayList<>();
        if (audit.missing().count() > 0) {
            findings.add(missing(audit, shard, connector));
        }
        unverified(audit, shard, connector).ifPresent(findings::add);
        audit.progress()
                .filter(AuditFacts.Progress::doubtful)
                .ifPresent(progress -> findings.add(new Finding(
                        "EVENTS_NOT_AUDITABLE",
                        Finding.Level.INFO,
                        "slot " + shard.base(),
                        "the audit cannot tell whether " + Words.count(progress.notAuditable(), "absent event")
                                + " were delivered: " + progress.doubt(),
                        "Their rows expire as usual. See docs/how-to/audit-delivery.md.")));
        return findings;
    }

    private static Optional<Finding> unverified(AuditFacts audit, Shard shard, String connector) {
        return Optional.of(audit.unverified())
                .filter(kept -> kept.count() > 0)
                .map(kept -> Finding.warning(
                        "EVENTS_UNVERIFIED",
                        "slot " + shard.base(),
                        "retention keeps the rows of " + kept.describe(),
                        "Review them with outboxctl audit list" + CommandHints.option("--connector", connector)
                                + ", then replay or accept them."));
    }

    private static String connector(ExpectedSlot slot) {
        return slot.connector()
                .map(ExpectedSlot.ConnectorRef::name)
                .orElse(Shard.of(slot.slot()).base());
    }

    private static Finding missing(AuditFacts audit, Shard shard, String connector) {
        String repair = shard.all().stream()
                .map(each ->
                        shard.isPartial() ? each.connector(Shard.of(connector).base()) : connector)
                .map(name -> "outboxctl slot recover" + CommandHints.option("--connector", name))
                .collect(Collectors.joining("; "));
        return Finding.error(
                "EVENTS_MISSING",
                "slot " + shard.base(),
                "Kafka lacks " + audit.missing().describe("event"),
                "Run " + repair + " to replay them, or accept the loss with outboxctl audit accept --missing"
                        + CommandHints.option("--connector", connector) + ".");
    }

    public static String duplicated(AuditFacts audit) {
        return audit.duplicated().describe("duplicated event")
                + " in the last hour, despite exactly-once delivery. Run outboxctl doctor.";
    }

    static Stage notAudited(String reason) {
        return new Stage(NAME, Health.NOT_MONITORED, "not audited: " + reason);
    }
}
