package io.outboxcdc.operations.deploy;

import io.outboxcdc.operations.slot.SlotContext;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.check.finding.CommandHints;
import io.outboxcdc.pipeline.connect.offset.OffsetCheck;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.SqlErrors;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.Lsn;

import java.sql.SQLException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/** Turns the {@link OffsetCheck} of a deployment into findings. */
final class OffsetReview {

    private static final String RECOVER = "see docs/how-to/recover-and-fail-over.md#recover-a-slot";

    private OffsetReview() {}

    /**
     * The findings about the connector's stored offset. The slot must have been read before the offset, and the end of the WAL
     * after it. An unknown timeline is 0.
     */
    static List<Problem> problems(Pipeline pipeline, SlotContext context, int timeline) {
        String slot = pipeline.slot().orElse("");
        Optional<ConnectorOffset> stored = context.connector().flatMap(ConnectorFacts::knownOffset);
        Optional<Lsn> offset = stored.flatMap(ConnectorOffset::farthest);
        if (offset.isEmpty()) {
            return List.of();
        }
        String connector = context.connector().orElseThrow().name();
        String keeps = "Kafka Connect has stored offset " + offset.get() + " for connector " + connector;
        OffsetCheck check = context.offsetCheck(pipeline, timeline);
        Lsn end = context.server().end();
        if (check.ahead().isPresent()) {
            return List.of(Problem.error(
                    "OFFSET_AHEAD",
                    "connector " + connector,
                    keeps + ", and the server's WAL ends at " + end
                            + ": resuming there would skip everything written until the WAL reaches that offset",
                    "Find out whether this is the right server, restored or failed over. If it is, "
                            + rewind(pipeline, context, "OFFSET_AHEAD")));
        }
        if (context.slot().isEmpty()) {
            // The offset belongs to another slot, and another check reports the missing one.
            if (!context.connector().orElseThrow().pipeline().slotAsWritten().equals(slot)) {
                return List.of();
            }
            return List.of(Problem.error(
                    "OFFSET_WITHOUT_SLOT",
                    "connector " + connector,
                    keeps + ", and slot " + slot + " does not exist: events committed since then will not stream",
                    "Run outboxctl slot recover: " + RECOVER + "."));
        }
        if (!check.isForked()
                && isUnread(context)
                && offset.get().isAfter(context.server().registered().orElseThrow())) {
            return List.of(Problem.error(
                    "OFFSET_OF_ANOTHER_SLOT",
                    "connector " + connector,
                    keeps + ", but no client has read slot " + slot + " since it was registered at "
                            + context.server().registered().get()
                            + ": the offset comes from a first heartbeat or from another slot or server, and what was committed in between would never be"
                            + " delivered",
                    "To start at the slot, " + forget(connector) + "."));
        }
        return check
                .gap()
                .map(gap -> Problem.error(
                        "OFFSET_GAP",
                        "connector " + connector,
                        keeps + ", and slot " + slot + " has confirmed " + gap.slot() + ": " + Words.bytes(gap.bytes())
                                + " of WAL in between would never be delivered",
                        "Keep the offset, and replay the gap with outboxctl slot recover: " + RECOVER + "."))
                .stream()
                .toList();
    }

    /** The offset is within the WAL, but {@code late} transactions before it were committed after it was stored. */
    static Problem passed(Pipeline pipeline, SlotContext context, Lsn offset, Instant time, long late) {
        String connector = context.connector().orElseThrow().name();
        return Problem.error(
                "OFFSET_PASSED",
                "connector " + connector,
                "Kafka Connect has stored offset " + offset + " of " + time.truncatedTo(ChronoUnit.SECONDS)
                        + " for connector " + connector + ", and transactions before that position were committed"
                        + " later, " + late
                        + " at least: the server was restored, or the offset was moved forward, and their events would never be delivered",
                "In that case " + rewind(pipeline, context, "OFFSET_PASSED") + " Run outboxctl verify afterwards.");
    }

    /** A role without REPLICATION is the usual way to deploy, so that is only a note. */
    static Problem passedUnknown(String slot, SQLException failure) {
        boolean denied = SqlErrors.lacksPrivilege(failure);
        return new Problem(
                "NOT_CHECKED",
                denied ? Problem.Level.INFO : Problem.Level.WARNING,
                "slot " + slot,
                "cannot read slot " + slot + " to check whether the offset has passed undelivered events: "
                        + SqlErrors.firstLine(failure),
                "If the server was restored or the offset was edited, "
                        + (denied ? "deploy with a REPLICATION role." : "run outboxctl verify after the deployment."));
    }

    private static String rewind(Pipeline pipeline, SlotContext context, String code) {
        ConnectorFacts reader = context.connector().orElseThrow();
        if (pipeline.checksHistoryOf(reader.knownOffset().orElseThrow())) {
            return "deploy with --accept " + code + ": the task resumes at the slot, or fails and names the repair.";
        }
        return forget(reader.name()) + ". If the slot was recreated, run outboxctl slot recover instead.";
    }

    private static String forget(String connector) {
        return "delete the offset, which can duplicate events, with " + CommandHints.deleteOffset(connector);
    }

    /**
     * Whether an idle slot is still at its registered position. A connector confirms what it stores, so a later offset cannot
     * have come from this slot.
     */
    private static boolean isUnread(SlotContext context) {
        return context.slot().flatMap(ReplicationSlot::activePid).isEmpty()
                && context.server().registered().isPresent()
                && context.slot()
                        .flatMap(ReplicationSlot::confirmed)
                        .equals(context.server().registered());
    }
}
