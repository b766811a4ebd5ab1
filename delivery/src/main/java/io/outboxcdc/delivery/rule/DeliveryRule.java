package io.outboxcdc.delivery.rule;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import static io.outboxcdc.delivery.rule.Outcome.DELIVERED;
import static io.outboxcdc.delivery.rule.Outcome.MISSING;
import static io.outboxcdc.delivery.rule.Outcome.NOT_AUDITABLE;
import static io.outboxcdc.delivery.rule.Outcome.UNVERIFIED;
import static io.outboxcdc.delivery.rule.Outcome.WITHHELD;

/** Decides a row's outcome from its facts. {@link FactColumn} applies it to rows that stay in PostgreSQL. */
public final class DeliveryRule {

    /**
     * An outcome and its cause.
     *
     * @param fact the deciding fact; empty if nothing explains a row's absence
     * @param reason that fact in words, for messages only
     */
    public record Verdict(Outcome outcome, Optional<Fact> fact, String reason) {
        public boolean isDecidedBy(Fact candidate) {
            return fact.equals(Optional.of(candidate));
        }
    }

    private record Case(Outcome outcome, List<Fact> facts) {}

    /** The first case whose facts all hold decides. A row that meets none is missing. */
    private static final List<Case> CASES = List.of(
            when(DELIVERED, Fact.RECORD),
            when(DELIVERED, Fact.DEAD_LETTER),
            when(WITHHELD, Fact.HELD),
            when(WITHHELD, Fact.DISCARDED),
            when(WITHHELD, Fact.FILTERED),
            when(WITHHELD, Fact.ACCEPTED),
            // The audit finds an excluded row missing unless the operator has accepted the row filter.
            when(MISSING, Fact.FOUND_MISSING),
            when(WITHHELD, Fact.EXCLUDED),
            when(UNVERIFIED, Fact.ID_UNPROVEN),
            // None of the following explanations applies to a known loss.
            when(MISSING, Fact.LOST_BY_KAFKA),
            when(UNVERIFIED, Fact.FOUND_UNVERIFIED),
            // A checkpoint vouches only for a record that can no longer be looked up. In a compacted topic it does
            // not, because a lost record looks like a compacted one there.
            when(DELIVERED, Fact.VERIFIED, Fact.REMOVED),
            when(DELIVERED, Fact.VERIFIED, Fact.REROUTED),
            when(DELIVERED, Fact.PASSED),
            when(NOT_AUDITABLE, Fact.MAY_BE_DROPPED),
            when(NOT_AUDITABLE, Fact.NOT_SEARCHED),
            when(NOT_AUDITABLE, Fact.COMPACTED),
            when(NOT_AUDITABLE, Fact.EXPIRED),
            when(UNVERIFIED, Fact.UNKNOWN_TRANSFORM),
            when(UNVERIFIED, Fact.REMOVED),
            when(UNVERIFIED, Fact.REROUTED),
            when(UNVERIFIED, Fact.REWRITTEN),
            when(MISSING, Fact.LETTERS_LOST),
            // The topic was retired. If it had still held the record, the audit would know of a loss.
            when(DELIVERED, Fact.VERIFIED, Fact.NO_TOPIC));

    private static final Verdict UNEXPLAINED = new Verdict(MISSING, Optional.empty(), "nothing explains its absence");

    private DeliveryRule() {}

    /** Decides from the facts that hold, each with a description. */
    public static Verdict decide(Map<Fact, String> facts) {
        for (Case each : CASES) {
            if (facts.keySet().containsAll(each.facts())) {
                Fact deciding = each.facts().get(0);
                return new Verdict(
                        each.outcome(), Optional.of(deciding), facts.getOrDefault(deciding, deciding.text()));
            }
        }
        return UNEXPLAINED;
    }

    public static Outcome outcome(Set<Fact> facts) {
        return decide(facts.stream().collect(Collectors.toMap(fact -> fact, Fact::text)))
                .outcome();
    }

    private static Case when(Outcome outcome, Fact... facts) {
        return new Case(outcome, List.of(facts));
    }
}
