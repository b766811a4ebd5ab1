package io.outboxcdc.delivery.verify;

import io.outboxcdc.delivery.ledger.Finding.Kind;
import io.outboxcdc.delivery.ledger.Tally;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * The result of a comparison. It is {@code complete} if all selected rows, types and topics were read, and a requested order was checked.
 * {@code held} counts the events on the way that wait after a dead letter. {@code othersFound} says that rows were left out
 * because their events had already been found. Only a comparison of {@code everyRow} can count the events that have no row.
 */
public record VerifyResult(
        List<String> tables,
        Tally tally,
        long records,
        long recordsWithoutId,
        Set<String> topics,
        DeliveryState slots,
        OrderSource order,
        boolean complete,
        List<String> notes,
        long held,
        boolean othersFound,
        boolean everyRow) {

    /** The verdict, each with the exit code of the command. */
    public enum Verdict {
        /** Every row arrived as it should. */
        CLEAN(0),
        /** At least one fault was found. */
        NOT_CLEAN(3),
        /** No fault was found, but some rows could not be checked, or there were none. */
        UNDECIDED(4);

        private final int exitCode;

        Verdict(int exitCode) {
            this.exitCode = exitCode;
        }

        /** As JSON output spells it. */
        public String text() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        public int exitCode() {
            return exitCode;
        }
    }

    public VerifyResult {
        topics = Set.copyOf(topics);
        notes = List.copyOf(notes);
    }

    /** With {@code atLeastOnce}, duplicates are not faults. */
    public Verdict verdict(boolean atLeastOnce) {
        for (Kind kind : Kind.values()) {
            if (kind.isFault() && tally.count(kind) > 0 && !(atLeastOnce && kind == Kind.DUPLICATED)) {
                return Verdict.NOT_CLEAN;
            }
        }
        return doubts().isEmpty() ? Verdict.CLEAN : Verdict.UNDECIDED;
    }

    public VerifyResult withNotes(List<String> all) {
        return with(tally, all);
    }

    private VerifyResult with(Tally counts, List<String> all) {
        return new VerifyResult(
                tables,
                counts,
                records,
                recordsWithoutId,
                topics,
                slots,
                order,
                complete,
                all,
                held,
                othersFound,
                everyRow);
    }

    /** Raises a count to what the caller knows from elsewhere. */
    public VerifyResult withAtLeast(Kind kind, long count) {
        if (count <= tally.count(kind)) {
            return this;
        }
        Map<Kind, Long> found = new HashMap<>(tally.found());
        found.put(kind, count);
        return with(withFindings(tally, found), notes);
    }

    static Tally withFindings(Tally tally, Map<Kind, Long> found) {
        return new Tally(
                tally.committed(),
                found,
                tally.sentAgain(),
                tally.withoutSequence(),
                tally.tied(),
                tally.ordered(),
                tally.spreadAggregates());
    }

    /** Why a result without faults is undecided. */
    public List<String> doubts() {
        List<String> doubts = new ArrayList<>();
        if (tally.committed() == 0 && !othersFound) {
            doubts.add("there is no row to compare");
        }
        if (held > 0) {
            doubts.add("events are held");
        }
        if (tally.count(Kind.ON_THE_WAY) > held) {
            doubts.add(
                    slots == DeliveryState.MISSING
                            ? "the slot is lost or missing, and undelivered rows need a replay"
                            : "rows may still be on the way");
        }
        if (tally.count(Kind.NOT_RETAINED) > 0) {
            doubts.add("rows are older than what the topics hold, or could not be looked up (see the notes)");
        }
        if (!complete) {
            doubts.add("the check is incomplete (see the notes)");
        }
        return doubts;
    }
}
