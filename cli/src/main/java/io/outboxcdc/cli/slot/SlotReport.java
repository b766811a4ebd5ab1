package io.outboxcdc.cli.slot;

import io.outboxcdc.cli.slot.Situation.Slot;
import io.outboxcdc.monitor.core.Lsn;
import io.outboxcdc.monitor.core.StoredOffset;
import io.outboxcdc.monitor.core.Words;
import io.outboxcdc.stack.PostgresAddress;
import picocli.CommandLine.Model.CommandSpec;

import java.io.PrintWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What a command about a slot says. */
final class SlotReport {

    private static final String SEND_AGAIN = "\"When a slot is lost or gone\" in sql/README.md";

    private static final String ALL_OF_THEM =
            ", also those that Kafka has; consumers drop them by their id. --bootstrap-servers leaves these out.";

    private static final int MOST_REFUSALS = 20;

    private final PrintWriter out;
    private final String name;

    SlotReport(PrintWriter out, String name) {
        this.out = out;
        this.name = name;
    }

    /** What is there. */
    void found(PostgresAddress address, Situation situation) {
        line("slot " + name + " in " + address + ", server "
                + situation.server().identifier());
        situation
                .slot()
                .ifPresent(slot ->
                        line("  slot       " + slot(slot, situation.server().end())));
        situation
                .reader()
                .ifPresent(reader -> line("  connector  " + reader.name() + " is " + reader.state() + ", "
                        + reader.offset()
                                .flatMap(StoredOffset::farthest)
                                .map(offset -> "its stored offset is " + offset)
                                .orElse("it has no stored offset")));
        out.flush();
    }

    private static String slot(Slot slot, Lsn end) {
        if (slot.lost()) {
            return "is lost";
        }
        return "has confirmed " + slot.confirmed().map(Lsn::toString).orElse("nothing") + " of " + end + " and holds "
                + Words.bytes(slot.restart().map(end::bytesSince).orElse(0L)) + " of WAL";
    }

    /** What it costs. */
    void cost(Deed deed, Situation situation, Loss loss) {
        String what = deed instanceof Deed.Advance advance ? "advance to " + advance.to() : deed.word();
        Optional<Instant> again = loss.sentAgainSince();
        line("  " + what + "  "
                + again.map(since -> "sends the events again that were written since " + since + ", and ")
                        .orElse("")
                + "loses " + loss);
        if (again.isPresent() && !loss.isNone()) {
            line("  If any of these may be missing in Kafka, give an earlier time.");
        } else if (!loss.isNone()) {
            line("  Events that are lost stay in the outbox, unless they were deleted; how to send them again: "
                    + SEND_AGAIN + ".");
        }
        if (deed instanceof Deed.Drop
                && situation.reader().isPresent()
                && situation.delivered().isEmpty()) {
            line("  Without a stored offset, a start of the connector makes a new slot in silence. Leave it stopped.");
        }
        out.flush();
    }

    /** What is sent again when it is done; where no topics were read, all that the outbox has, delivered or not. */
    void sendsAgain(Redelivery.Rehearsal rehearsal, Optional<List<String>> topics) {
        List<Redelivery.Refusal> refused = rehearsal.refused();
        line("  Sends " + rehearsal.events() + " events again"
                + topics.map(SlotReport::which).orElse(ALL_OF_THEM));
        if (rehearsal.repeats() > 0) {
            line("  Among them are " + rehearsal.repeats()
                    + " that Kafka has: an earlier event of their aggregate is not there, or not"
                    + " any more. That one comes late, and these are repeated behind it, so that the newest comes last."
                    + " So it is from an id on that several rows share, since its records do not tell whose they are.");
        }
        if (!rehearsal.byCommit()) {
            line("  Their order is that of created_at: the server does not keep the times of commits"
                    + " (track_commit_timestamp). That is the order of an aggregate whose writers lock it first, where the column"
                    + " defaults to clock_timestamp().");
        }
        if (!refused.isEmpty()) {
            line("  Cannot send " + refused.size()
                    + ", which the outbox's rules refuse now (sql/README.md, Settings):");
            refused.stream().limit(MOST_REFUSALS).forEach(event -> line("    " + event.id() + ": " + event.reason()));
        }
        out.flush();
    }

    private static String which(List<String> topics) {
        return topics.isEmpty()
                ? ", which is all: no topic matches --topics."
                : ": those that are not in " + String.join(", ", topics) + ".";
    }

    /** Whose transactions have to end first. */
    void waitsFor(List<String> open) {
        line("Waits for open transactions to end: " + String.join(", ", open) + ".");
        out.flush();
    }

    /** That one may not stop here. */
    void replaces() {
        line(
                "Makes the slot anew and sends the events again. If this ends before it says how many were sent, leave the connector"
                        + " stopped and run the same again.");
        out.flush();
    }

    /** What was sent again. */
    void sentAgain(long events) {
        line("Sent " + events + " events again.");
        out.flush();
    }

    /** How to do what was only looked at. */
    void dryRun(CommandSpec command, Deed deed, Situation situation, boolean loses) {
        List<String> options = new ArrayList<>(SlotAdvanceCommand.options(deed));
        if (loses) {
            options.add("--accept-loss");
        }
        options.addAll(List.of("--server", situation.server().identifier(), "--confirm", name));
        line("Nothing was done. To do it, run the same with these options:");
        line("  " + command.qualifiedName() + " " + name + " ... " + String.join(" ", options));
        if (deed instanceof Deed.Recreate) {
            line(
                    "Leave the connector stopped until it is done: without a stored offset it would make a slot of its own, behind what"
                            + " is missing.");
        }
        out.flush();
    }

    /** What there is afterwards, and what remains to be done. */
    void done(Deed deed, Situation after, Loss loss) {
        line("Done: "
                + after.slot()
                        .map(slot ->
                                "slot " + name + " " + slot(slot, after.server().end()))
                        .orElse("there is no slot " + name + " any more")
                + ".");
        if (deed instanceof Deed.Advance) {
            line("The server removes WAL after the next checkpoint.");
        }
        next(deed, loss).ifPresent(step -> line("Next: " + step));
        out.flush();
    }

    private Optional<String> next(Deed deed, Loss loss) {
        if (deed instanceof Deed.Drop) {
            return Optional.empty();
        }
        if (deed instanceof Deed.Recreate recreate) {
            return Optional.of(
                    recreate.sendAgainSince().isEmpty()
                            ? "send again what is missing (" + SEND_AGAIN
                                    + ", step 6), then DELETE FROM outbox_slot WHERE slot_name = '" + name
                                    + "', apply 50_grants.sql, start the connector."
                            : "start the connector. Then outboxctl verify says whether any event is still missing; where some"
                                    + " were repeated, give it --at-least-once. An alert OutboxOffsetGap that ends about a minute after"
                                    + " the start asks for nothing more.");
        }
        return Optional.of(
                loss.isNone()
                        ? "start the connector."
                        : "outboxctl slot recreate --send-again-since TIME, which sends again what was given up. Until then upkeep"
                                + " removes nothing from the outbox.");
    }

    private void line(String text) {
        out.println(text);
    }
}
