package io.outboxcdc.operations.redrive;

import java.util.List;
import java.util.Set;

/** What a redrive would do. Each event's outcome is a pure function of the facts about it and the options. */
public record RedrivePlan(List<Group> groups) {

    /** The events with one outcome; {@code examples} are the first three. */
    public record Group(RedriveOutcome outcome, long events, List<String> examples) {}

    /** What may be true of an event. */
    public enum Fact {
        IN_TOPIC,
        /** Resolving its letter would also resolve that of another pipeline. */
        SHARED,
        SEVERAL_ROWS,
        /** The router would reject it, even with the corrections. */
        UNROUTABLE,
        ROW_DELETED,
        /** The letter does not hold a complete row. */
        PARTIAL_LETTER,
        /** A later event of its aggregate was, or may have been, published. */
        OVERTAKEN,
        /** The publisher holds the later events, so their rows prove nothing. */
        FOLLOWERS_HELD,
        /** An earlier letter of its aggregate stays unresolved. */
        AFTER_UNRESOLVED,
        /** Known only once the redrive has tried the row. */
        INSERT_FAILED
    }

    static RedriveOutcome outcome(Set<Fact> facts, RedriveOptions options) {
        if (facts.contains(Fact.IN_TOPIC)) {
            return facts.contains(Fact.SHARED) ? RedriveOutcome.SHARED_OUTBOX : RedriveOutcome.DELIVERED;
        }
        if (facts.contains(Fact.SEVERAL_ROWS)) {
            return RedriveOutcome.ROW_AMBIGUOUS;
        }
        if (facts.contains(Fact.UNROUTABLE)) {
            return RedriveOutcome.STILL_INVALID;
        }
        if (facts.contains(Fact.ROW_DELETED) && (!options.rebuild() || facts.contains(Fact.PARTIAL_LETTER))) {
            return options.rebuild() ? RedriveOutcome.LETTER_INCOMPLETE : RedriveOutcome.ROW_MISSING;
        }
        if (!options.outOfOrder() && facts.contains(Fact.OVERTAKEN) && !facts.contains(Fact.FOLLOWERS_HELD)) {
            return RedriveOutcome.OUT_OF_ORDER;
        }
        if (!options.outOfOrder() && facts.contains(Fact.AFTER_UNRESOLVED)) {
            return RedriveOutcome.HELD_BACK;
        }
        return facts.contains(Fact.INSERT_FAILED) ? RedriveOutcome.ROW_REJECTED : RedriveOutcome.REDRIVE;
    }

    public long count(RedriveOutcome outcome) {
        return groups.stream()
                .filter(group -> group.outcome() == outcome)
                .mapToLong(Group::events)
                .sum();
    }

    /** The events whose letters stay unresolved. */
    public List<Group> blocked() {
        return groups.stream()
                .filter(group ->
                        group.outcome() != RedriveOutcome.REDRIVE && group.outcome() != RedriveOutcome.DELIVERED)
                .toList();
    }
}
