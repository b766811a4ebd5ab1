package io.outboxcdc.operations.recovery.selection;

import io.outboxcdc.delivery.rule.DeliveryRule;
import io.outboxcdc.delivery.rule.Fact;

import java.util.Optional;
import java.util.Set;

/**
 * The queued rows without a record in Kafka that have the same facts, and so the same fate in a recovery.
 *
 * @param superseded whether Kafka has a later event of the row's aggregate
 */
record AbsentGroup(Set<Fact> facts, boolean superseded) {

    /** Why these rows may be skipped; empty if they must be replayed. */
    Optional<SkipReason> skipReason(AbsencePolicy.Mode mode) {
        // The operator decides about an unverified event, and about a missing one whose replay causes duplicates.
        // Retention keeps the row.
        boolean overtaken = superseded && facts.contains(Fact.FOUND_MISSING);
        if (facts.contains(Fact.FOUND_UNVERIFIED) || (overtaken && mode == AbsencePolicy.Mode.UNATTENDED)) {
            return Optional.of(SkipReason.OPEN_FINDING);
        }
        return switch (DeliveryRule.outcome(facts)) {
            case MISSING -> Optional.empty();
            case WITHHELD -> Optional.of(SkipReason.ACCEPTED); // no other fact of a queued row has that outcome
            case UNVERIFIED, NOT_AUDITABLE -> Optional.of(SkipReason.UNCERTAIN);
            case DELIVERED -> Optional.of(facts.contains(Fact.PASSED) ? SkipReason.PASSED : SkipReason.VERIFIED);
        };
    }
}
