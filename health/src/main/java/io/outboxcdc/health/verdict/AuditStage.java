package io.outboxcdc.health.verdict;

import io.outboxcdc.health.state.Observation;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.pipeline.postgres.table.AuditAdvice;
import io.outboxcdc.pipeline.postgres.table.AuditFacts;

import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** The audit's part of the verdict. What it could not verify is neither healthy nor a fault. */
public final class AuditStage {

    private static final String NAME = "Audit";
    private static final String WAITING_FOR_KAFKA = "waiting for Kafka";

    private AuditStage() {}

    static Stage of(Observation sample) {
        return sample.server()
                .value()
                .map(server -> server.audits().get(sample.expected().slot()))
                .filter(audit -> !sample.isRelayed() || audit.missing().count() > 0)
                .map(audit -> of(audit, sample.expected(), sample.kafkaFailure().isPresent() && audit.isBlocked()))
                .orElseGet(() -> notAudited(sample.isRelayed() ? AuditFacts.RELAYED : "the database cannot be read"));
    }

    public static Stage of(AuditFacts audit, ExpectedSlot slot) {
        return of(audit, slot, false);
    }

    /** If the audit {@code waitsForKafka}, its brief text leaves Kafka's error to the stage of the topics. */
    private static Stage of(AuditFacts audit, ExpectedSlot slot, boolean waitsForKafka) {
        if (audit.missing().count() > 0) {
            return new Stage(
                    NAME,
                    Health.FAILING,
                    missing(audit, slot),
                    "Kafka lacks " + audit.missing().counted("event"));
        }
        if (audit.duplicated().count() > 0) {
            return new Stage(NAME, Health.DEGRADED, duplicated(audit));
        }
        if (audit.progress().isEmpty()) {
            Stage none = notAudited(audit.obstacle().isEmpty() ? "starting" : audit.obstacle());
            return waitsForKafka
                    ? new Stage(NAME, none.health(), none.detail(), "not audited: " + WAITING_FOR_KAFKA)
                    : none;
        }
        AuditFacts.Progress progress = audit.progress().get();
        String verified = Words.count(progress.verified(), "event") + " verified";
        String until = " until " + Words.duration(progress.ageSeconds()) + " ago"
                + (progress.notAuditable() > 0
                        ? "; " + progress.notAuditable() + " not audited: " + progress.doubt()
                        : "");
        String reason = reason(audit, progress).map("; "::concat).orElse("");
        String kept = (audit.isStalled() ? "; retention keeps later rows" : "")
                + AuditAdvice.unverified(audit, Shard.of(slot.slot()), connector(slot))
                        .map(rows -> "; " + rows.cause() + ". " + rows.fix())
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
                verified + " from " + progress.since().truncatedTo(ChronoUnit.SECONDS) + until + reason + kept,
                verified + until + (waitsForKafka ? "; " + WAITING_FOR_KAFKA : reason) + kept);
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

    private static String missing(AuditFacts audit, ExpectedSlot slot) {
        Problem finding = loss(audit, slot);
        return finding.cause() + ". " + finding.fix();
    }

    /** Names the missing events. Its fix is the repair, and how to accept their loss. */
    public static Problem loss(AuditFacts audit, ExpectedSlot slot) {
        return AuditAdvice.missing(audit, Shard.of(slot.slot()), connector(slot));
    }

    private static String connector(ExpectedSlot slot) {
        return slot.connector()
                .map(ExpectedSlot.ConnectorRef::name)
                .orElse(Shard.of(slot.slot()).base());
    }

    private static String duplicated(AuditFacts audit) {
        return audit.duplicated().describe("duplicated event")
                + " in the last hour, despite exactly-once delivery. Run outboxctl doctor.";
    }

    static Stage notAudited(String reason) {
        return new Stage(NAME, Health.NOT_MONITORED, "not audited: " + reason);
    }
}
