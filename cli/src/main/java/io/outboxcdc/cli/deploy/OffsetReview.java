package io.outboxcdc.cli.deploy;

import io.outboxcdc.admin.check.Finding;
import io.outboxcdc.cli.slot.Situation;
import io.outboxcdc.cli.slot.Situation.Reader;
import io.outboxcdc.cli.slot.Situation.Slot;
import io.outboxcdc.monitor.core.Gap;
import io.outboxcdc.monitor.core.Lsn;
import io.outboxcdc.monitor.core.StoredOffset;
import io.outboxcdc.monitor.core.Words;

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
     * @param slot the slot that the connector is to read
     */
    static List<Finding> problems(String slot, Situation situation) {
        Optional<StoredOffset> stored = situation.reader().flatMap(Reader::offset);
        Optional<Lsn> offset = stored.flatMap(StoredOffset::farthest);
        if (offset.isEmpty()) {
            return List.of();
        }
        String connector = situation.reader().orElseThrow().name();
        String keeps = "Kafka Connect has stored offset " + offset.get() + " for connector " + connector;
        String forget = forget(connector);
        Lsn end = situation.server().end();
        if (offset.get().isAfter(end)) {
            return List.of(Finding.error(
                    "OFFSET_AHEAD",
                    "connector " + connector,
                    keeps + ", and the server's WAL ends at " + end
                            + ": the connector would run and deliver nothing until the WAL reaches that offset",
                    "Find out whether this is the right server, restored or failed over. If it is, " + forget + "."));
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
        if (isUnread(situation)
                && offset.get().isAfter(situation.server().registered().orElseThrow())) {
            return List.of(Finding.error(
                    "OFFSET_OF_ANOTHER_SLOT",
                    "connector " + connector,
                    keeps + ", but no client has read slot " + slot + " since it was registered at "
                            + situation.server().registered().get()
                            + ": the offset comes from another slot or server, and what was committed in between would never be"
                            + " delivered",
                    "Unless the connector has just had its first start here, " + forget + "."));
        }
        return Gap.between(situation.slot().flatMap(Slot::confirmed), stored)
                .map(gap -> Finding.error(
                        "OFFSET_GAP",
                        "connector " + connector,
                        keeps + ", and slot " + slot + " has confirmed " + gap.slot() + ": " + Words.bytes(gap.bytes())
                                + " of WAL in between would never be delivered",
                        "Stop the connector, " + forget + ", and replay the gap with outboxctl slot recover (" + RECOVER
                                + ")."))
                .stream()
                .toList();
    }

    /**
     * The offset lies within the server's WAL, and is none of it.
     *
     * @param late how many transactions before the offset were committed after its time
     */
    static Finding passed(String connector, Lsn offset, Instant time, long late) {
        return Finding.error(
                "OFFSET_PASSED",
                "connector " + connector,
                "Kafka Connect has stored offset " + offset + " of " + time.truncatedTo(ChronoUnit.SECONDS)
                        + " for connector " + connector + ", and transactions before that position were committed"
                        + " later, " + late
                        + " at least: the server was restored, or the offset was moved forward, and their events would never be delivered",
                "In that case " + forget(connector)
                        + ". The connector then resumes at the slot's position. Run outboxctl verify afterwards.");
    }

    private static String forget(String connector) {
        return "delete the offset while the connector is stopped: DELETE /connectors/" + connector + "/offsets";
    }

    /**
     * Whether the slot still stands where it was registered. A connector confirms what it has stored, so an offset beyond is
     * none of its own; only while it runs the offset may be ahead for a moment.
     */
    private static boolean isUnread(Situation situation) {
        return situation.slot().flatMap(Slot::reader).isEmpty()
                && situation.server().registered().isPresent()
                && situation
                        .slot()
                        .flatMap(Slot::confirmed)
                        .equals(situation.server().registered());
    }
}
