package io.outboxcdc.cli.slot;

import io.outboxcdc.cli.console.ReorderingOption;
import io.outboxcdc.cli.console.TerminalText;
import io.outboxcdc.cli.slot.SlotCommand.SlotAdvanceCommand;
import io.outboxcdc.delivery.rule.ReusedIds;
import io.outboxcdc.health.state.DebeziumServerAdvice;
import io.outboxcdc.operations.recovery.Rehearsal;
import io.outboxcdc.operations.replay.InsertOrder;
import io.outboxcdc.operations.replay.OtherSlots;
import io.outboxcdc.operations.replay.ReplayQueue;
import io.outboxcdc.operations.slot.Loss;
import io.outboxcdc.operations.slot.SlotContext;
import io.outboxcdc.operations.slot.SlotOperation;
import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.postgres.DatabaseAddress;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.Lsn;

import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The text output of the slot commands. */
record SlotReport(PrintWriter out, String name, boolean debeziumServer) {

    private static final String ALL_OF_THEM =
            ", including those that Kafka has. Deduplicate on the id header, or pass --bootstrap-servers to skip them.";

    private static final int MAX_REFUSALS = 20;

    SlotReport(PrintWriter out, String name) {
        this(out, name, false);
    }

    void found(DatabaseAddress address, SlotContext context) {
        out.println("slot " + name + " in " + address + ", server "
                + context.server().identifier());
        context.slot()
                .ifPresent(slot -> out.println(
                        "  slot       " + slot(slot, context.server().end())));
        context.connector()
                .ifPresent(reader -> out.println("  connector  " + reader.name() + " is "
                        + reader.reported().connector() + ", "
                        + reader.knownOffset()
                                .flatMap(ConnectorOffset::farthest)
                                .map(offset -> "its stored offset is " + offset)
                                .orElse("it has no stored offset")));
    }

    private static String slot(ReplicationSlot slot, Lsn end) {
        if (slot.lost()) {
            return "is lost";
        }
        return "has confirmed " + slot.confirmed().map(Lsn::toString).orElse("nothing") + " of " + end
                + " and holds "
                + Words.bytes(slot.restart().map(end::bytesSince).orElse(0L)) + " of WAL";
    }

    void cost(SlotOperation operation, SlotContext context, Loss loss) {
        String what =
                operation instanceof SlotOperation.Advance advance ? "advance to " + advance.to() : operation.command();
        Optional<Instant> again = loss.replaySince();
        out.println("  " + what + "  "
                + again.map(since -> "replays the events written since " + since + ", and ")
                        .orElse("")
                + "loses " + loss);
        if (again.isPresent() && !loss.isNone()) {
            out.println("  If any of these may be missing from " + (debeziumServer ? "the broker" : "Kafka")
                    + ", choose an earlier time.");
        } else if (!loss.isNone()) {
            out.println("  Skipped events stay in the outbox unless they were deleted. "
                    + (debeziumServer ? DebeziumServerAdvice.RECOVER : "To replay them, run outboxctl slot recover."));
        }
        if (operation instanceof SlotOperation.Drop
                && context.connector().isPresent()
                && context.delivered().isEmpty()) {
            out.println(
                    "  Without a stored offset, the connector silently creates a new slot when it starts. Keep it stopped.");
        }
    }

    /** Prints the planned replay. If no topics were read, it includes delivered events. */
    void replay(Rehearsal rehearsal, Optional<List<String>> topics, Duration maxWritePause) {
        List<ReplayQueue.Refusal> refused = rehearsal.refused();
        out.println("  Replays " + Words.count(rehearsal.events(), "event")
                + topics.map(SlotReport::which)
                        .orElse(
                                debeziumServer
                                        ? ", including delivered ones. Deduplicate on the id header."
                                        : ALL_OF_THEM));
        if (rehearsal.duplicates() > 0) {
            out.println("  Kafka already has " + rehearsal.duplicates()
                    + " of them. They follow a missing event of their aggregate, or an id that several"
                    + " rows may share, and are duplicated so that the newest event comes last.");
        }
        if (rehearsal.removed().delivered() > 0) {
            out.println("  Skips " + Words.count(rehearsal.removed().delivered(), "delivered or accepted event")
                    + " that Kafka does not show. --removed-records=replay includes the delivered ones.");
        }
        if (rehearsal.removed().uncertain() > 0) {
            out.println("  " + Words.count(rehearsal.removed().uncertain(), "row")
                    + " may have been delivered and then removed from Kafka; --removed-records decides about them.");
        }
        if (!rehearsal.account().skipped().isEmpty()) {
            out.println(rehearsal.account().skipped().entrySet().stream()
                    .map(reason -> reason.getKey() + " " + reason.getValue())
                    .collect(Collectors.joining(", ", "  Compared and not replayed: ", ".")));
        }
        rehearsal.account().reused().message().ifPresent(message -> out.println("  " + TerminalText.line(message)));
        if (rehearsal.account().unproven() > 0) {
            out.println("  " + ReusedIds.describeUnproven(rehearsal.account().unproven()));
        }
        rehearsal.skipped().forEach(group -> out.println("  " + TerminalText.line(group.message())));
        if (!rehearsal.otherSlots().isEmpty()) {
            out.println("  " + OtherSlots.warning(rehearsal.otherSlots(), false));
        }
        rehearsal
                .reinsertion()
                .ifPresentOrElse(
                        effects -> reinsertion(effects, maxWritePause),
                        () -> out.println(
                                "  The connector reads them from the outbox. No row changes, and writers do not wait."));
        for (InsertOrder order : rehearsal.orders()) {
            out.println(TerminalText.line(
                    (order.isProven() ? "  note: " : "  warning: [RECOVERY_ORDER] ") + order.describe() + "."));
        }
        if (!refused.isEmpty()) {
            out.println(
                    "  Cannot replay " + Words.count(refused.size(), "event, which violates", "events, which violate")
                            + " the outbox's current constraints:");
            refused.stream()
                    .limit(MAX_REFUSALS)
                    .forEach(event -> out.println("    " + TerminalText.line(event.id() + ": " + event.reason())));
        }
    }

    private void reinsertion(Rehearsal.Reinsertion effects, Duration maxWritePause) {
        out.println("  "
                + effects.wal()
                        .refusal()
                        .orElse("Writes about " + Words.bytes(effects.wal().bytes()) + " of WAL."));
        List<String> referenced = effects.sideEffects().referencedTables();
        out.println("  Writers wait at most " + maxWritePause.toSeconds() + " s"
                + (referenced.isEmpty()
                        ? ", at the end of the replay."
                        : TerminalText.line(". Because of a foreign key, the outbox and "
                                + String.join(", ", referenced) + " are locked for the whole replay.")));
        effects.sideEffects()
                .hooks()
                .forEach(hook -> out.println("  The replay runs " + TerminalText.line(hook) + "."));
    }

    private static String which(List<String> topics) {
        return topics.isEmpty()
                ? ", which is all of them: no event topic was found."
                : ", after comparing the outbox with " + String.join(", ", topics) + ".";
    }

    /** Prints the options that apply the plan. */
    void dryRun(SlotOperation operation, SlotContext context, boolean loses, boolean reorders) {
        List<String> options = new ArrayList<>(SlotAdvanceCommand.options(operation));
        if (loses) {
            options.add("--accept-loss");
        }
        if (reorders) {
            options.add(ReorderingOption.NAME);
        }
        options.addAll(List.of("--server", context.server().identifier(), "--confirm", name));
        out.println("Nothing was changed. To proceed, rerun the command with these options:");
        out.println("  " + String.join(" ", options));
        if (operation instanceof SlotOperation.Recreate) {
            out.println(
                    "Keep the connector stopped until then: without a stored offset it creates its own slot and skips the missing events.");
        }
    }

    /** Prints the result and the next step. */
    void done(SlotOperation operation, SlotContext after, Loss loss) {
        out.println("Done: "
                + after.slot()
                        .map(slot ->
                                "slot " + name + " " + slot(slot, after.server().end()))
                        .orElse("there is no slot " + name + " any more")
                + ".");
        if (operation instanceof SlotOperation.Advance) {
            out.println("The server removes WAL after the next checkpoint.");
        }
        next(operation, loss).ifPresent(step -> out.println("Next: " + step));
    }

    private Optional<String> next(SlotOperation operation, Loss loss) {
        if (operation instanceof SlotOperation.Drop) {
            return Optional.empty();
        }
        if (debeziumServer) {
            return Optional.of(
                    loss.isNone() || loss.replaySince().isPresent()
                            ? "start Debezium Server and run outboxctl status --slot " + name + "."
                            : "replay the skipped events. " + DebeziumServerAdvice.RECOVER);
        }
        if (operation instanceof SlotOperation.Recreate recreate) {
            return Optional.of(
                    recreate.replaySince().isEmpty()
                            ? "run outboxctl slot recover to replay the skipped events. After a manual replay instead, delete the slot's"
                                    + " row from outbox_slot, apply 50_grants.sql and resume the connector."
                            : "resume the connector and run outboxctl verify, with --at-least-once if events were duplicated.");
        }
        return Optional.of(
                loss.isNone()
                        ? "resume the connector."
                        : "run outboxctl slot recover to replay the skipped events. Until then, retention deletes nothing.");
    }
}
