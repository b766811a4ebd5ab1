package io.outboxcdc.operations.deploy;

import io.outboxcdc.admin.check.Finding;
import io.outboxcdc.admin.internal.state.Gap;
import io.outboxcdc.admin.internal.state.Lsn;
import io.outboxcdc.admin.internal.state.StoredOffset;
import io.outboxcdc.admin.internal.state.Words;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.operations.slot.SlotContext;
import io.outboxcdc.operations.slot.SlotContext.Reader;
import io.outboxcdc.operations.slot.SlotContext.Slot;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/** Whether the offset that Connect has stored for a connector fits the slot and the server that it is to read. */
final class OffsetReview {

    private static final String RECOVER = "see docs/how-to/recover-a-slot.md";

    private OffsetReview() {}

    /**
     * The problems of a situation in which the slot was read before the offset, and the server's end after it.
     *
     * @param pipeline the configuration to deploy
     * @param timeline the server's; 0 if unknown
     */
    static List<Finding> problems(Pipeline pipeline, SlotContext situation, int timeline) {
        String slot = pipeline.slot().orElse("");
        Optional<StoredOffset> stored = situation.reader().flatMap(Reader::offset);
        Optional<Lsn> offset = stored.flatMap(StoredOffset::farthest);
        if (offset.isEmpty()) {
            return List.of();
        }
        String connector = situation.reader().orElseThrow().name();
        String keeps = "Kafka Connect has stored offset " + offset.get() + " for connector " + connector;
        boolean compared = !isLeftToTask(pipeline, situation, timeline);
        Lsn end = situation.server().end();
        if (compared && offset.get().isAfter(end)) {
            return List.of(Finding.error(
                    "OFFSET_AHEAD",
                    "connector " + connector,
                    keeps + ", and the server's WAL ends at " + end
                            + ": resuming there would skip everything written until the WAL reaches that offset",
                    "Find out whether this is the right server, restored or failed over. If it is, "
                            + rewind(pipeline, situation, "OFFSET_AHEAD")));
        }
        if (situation.slot().isEmpty()) {
            // Of another slot the offset says nothing, and that this one is missing is a problem of its own.
            if (!situation.reader().orElseThrow().slot().equals(slot)) {
                return List.of();
            }
            return List.of(Finding.error(
                    "OFFSET_WITHOUT_SLOT",
                    "connector " + connector,
                    keeps + ", and slot " + slot + " does not exist: events committed since then will not stream",
                    "Run outboxctl slot recover: " + RECOVER + "."));
        }
        if (compared
                && isUnread(situation)
                && offset.get().isAfter(situation.server().registered().orElseThrow())) {
            return List.of(Finding.error(
                    "OFFSET_OF_ANOTHER_SLOT",
                    "connector " + connector,
                    keeps + ", but no client has read slot " + slot + " since it was registered at "
                            + situation.server().registered().get()
                            + ": the offset comes from a first heartbeat or from another slot or server, and what was committed in between would never be"
                            + " delivered",
                    "To start at the slot, " + forget(connector) + "."));
        }
        return Gap.between(situation.slot().flatMap(Slot::confirmed), stored)
                .map(gap -> Finding.error(
                        "OFFSET_GAP",
                        "connector " + connector,
                        keeps + ", and slot " + slot + " has confirmed " + gap.slot() + ": " + Words.bytes(gap.bytes())
                                + " of WAL in between would never be delivered",
                        "Keep the offset, and replay the gap with outboxctl slot recover: " + RECOVER + "."))
                .stream()
                .toList();
    }

    /**
     * The offset lies within the server's WAL, and is none of it.
     *
     * @param late how many transactions before the offset were committed after its time
     */
    static Finding passed(Pipeline pipeline, SlotContext situation, Lsn offset, Instant time, long late) {
        String connector = situation.reader().orElseThrow().name();
        return Finding.error(
                "OFFSET_PASSED",
                "connector " + connector,
                "Kafka Connect has stored offset " + offset + " of " + time.truncatedTo(ChronoUnit.SECONDS)
                        + " for connector " + connector + ", and transactions before that position were committed"
                        + " later, " + late
                        + " at least: the server was restored, or the offset was moved forward, and their events would never be delivered",
                "In that case " + rewind(pipeline, situation, "OFFSET_PASSED") + " Run outboxctl verify afterwards.");
    }

    /** After a promotion the task goes back to the fork, or fails. */
    static boolean isLeftToTask(Pipeline pipeline, SlotContext situation, int timeline) {
        return situation
                .reader()
                .flatMap(Reader::offset)
                .filter(offset -> offset.isCheckedBy(pipeline))
                .filter(offset -> offset.precedes(timeline))
                .isPresent();
    }

    private static String rewind(Pipeline pipeline, SlotContext situation, String code) {
        Reader reader = situation.reader().orElseThrow();
        if (reader.offset().orElseThrow().isCheckedBy(pipeline)) {
            return "deploy with --accept " + code + ": the task resumes at the slot, or fails and names the repair.";
        }
        return forget(reader.name()) + ". If the slot was recreated, run outboxctl slot recover instead.";
    }

    private static String forget(String connector) {
        return "delete the offset while the connector is stopped: DELETE /connectors/" + connector + "/offsets";
    }

    /**
     * Whether the slot still stands where it was registered. A connector confirms what it has stored, so an offset beyond is
     * none of its own; only while it runs the offset may be ahead for a moment.
     */
    private static boolean isUnread(SlotContext situation) {
        return situation.slot().flatMap(Slot::reader).isEmpty()
                && situation.server().registered().isPresent()
                && situation
                        .slot()
                        .flatMap(Slot::confirmed)
                        .equals(situation.server().registered());
    }
}
