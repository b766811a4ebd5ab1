package io.outboxcdc.pipeline.binding;

import io.outboxcdc.pipeline.model.Shard;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import static io.outboxcdc.pipeline.binding.Standing.CONFIRMED;
import static io.outboxcdc.pipeline.binding.Standing.FOREIGN;
import static io.outboxcdc.pipeline.binding.Standing.NAMES_ABSENT;

/**
 * Decides which connector reads each slot of this database. Teams that share a Connect cluster can use the same
 * names, so several connectors, called rivals, can name one slot. The class is immutable and does no I/O.
 *
 * <p>A slot goes to the rival that the user named, else to the one that is bound (confirmed by an earlier search), else
 * by strong evidence, else by weak evidence, else by name. Strong evidence fits only this server: see {@link #strength}.
 * Weak evidence also fits a restored copy of it, as the system identifier does, or an old receipt (the record that a
 * connector writes to the database).
 *
 * @param ownAddresses the database addresses of the connectors that are confirmed for other slots
 */
record BindingRule(PriorKnowledge prior, Set<String> ownAddresses) {

    /** Returns one claim for each candidate. */
    static List<Claim> apply(List<Candidate> candidates, PriorKnowledge prior) {
        Map<String, List<Candidate>> bySlot =
                candidates.stream().collect(Collectors.groupingBy(Candidate::slot, TreeMap::new, Collectors.toList()));
        List<Claim> claims = new ArrayList<>();
        List<List<Candidate>> undecided = new ArrayList<>();
        for (List<Candidate> ofSlot : bySlot.values()) {
            List<Claim> found = new BindingRule(prior, Set.of()).decideSlot(ofSlot);
            if (found.stream().anyMatch(claim -> claim.standing() == CONFIRMED)) {
                claims.addAll(found);
            } else {
                undecided.add(ofSlot);
            }
        }
        // A confirmed connector shows the workers' address for this database, which can decide the other slots.
        Set<String> ownAddresses = claims.stream()
                .filter(claim -> claim.standing() == CONFIRMED)
                .filter(claim -> claim.connector().config().containsKey("database.hostname"))
                .map(claim -> claim.connector().database())
                .collect(Collectors.toSet());
        undecided.forEach(ofSlot -> claims.addAll(new BindingRule(prior, ownAddresses).decideSlot(ofSlot)));
        return claims;
    }

    private List<Claim> decideSlot(List<Candidate> candidates) {
        List<Claim> claims = new ArrayList<>();
        List<Candidate> rivals = new ArrayList<>();
        candidates.forEach(candidate -> ruledOut(candidate).ifPresentOrElse(claims::add, () -> rivals.add(candidate)));
        Optional<Claim> best = only(rivals, this::isNamed)
                .or(() -> only(rivals, this::isBound).filter(bound -> !isTakenOver(bound, rivals)))
                .or(() -> strongest(rivals))
                .map(winner -> winner.claim(CONFIRMED, ""))
                .or(() -> byWeakEvidenceOrName(rivals));
        best.ifPresent(claims::add);
        rivals.stream()
                .filter(rival -> best.isEmpty() || !best.get().name().equals(rival.name()))
                .forEach(loser -> claims.add(losingClaim(loser, best, rivals.size())));
        return claims;
    }

    /** Returns the claim of a candidate that cannot be the slot's reader, or empty for one that can. */
    private Optional<Claim> ruledOut(Candidate candidate) {
        Optional<String> otherDatabase = candidate.otherDatabase();
        if (otherDatabase.isPresent()) {
            return Optional.of(candidate.claim(FOREIGN, "it reads database " + otherDatabase.get()));
        }
        if (isNamed(candidate) || isBound(candidate) || hasOwnAddress(candidate) || candidate.hasReceipt()) {
            // It stays a rival even with another system identifier, as after pg_upgrade, so that the fault is reported.
            return Optional.empty();
        }
        if (candidate.hasOtherSystemId()) {
            return Optional.of(candidate.claim(FOREIGN, "its offset is from another PostgreSQL server"));
        }
        return candidate.hasSlotOrPublicationHere() || candidate.hasWeakEvidence()
                ? Optional.empty()
                : Optional.of(candidate.claim(NAMES_ABSENT, "the database has neither that slot nor its publication"));
    }

    /** A bound connector loses its slot only to the strongest rival, and only if that one can be reading it now. */
    private boolean isTakenOver(Candidate bound, List<Candidate> rivals) {
        return strongest(rivals)
                .filter(successor -> successor.taskRuns() && successor.slotIsActive())
                .filter(successor -> !bound.taskRuns() || strength(successor) > strength(bound))
                .isPresent();
    }

    /** Returns the rival with the most strong evidence. It is empty if none has any, or if there is a tie. */
    private Optional<Candidate> strongest(List<Candidate> rivals) {
        // Two equally strong connectors with this server's address are both ours, so prefer the likelier reader.
        Comparator<Candidate> rank = Comparator.comparingInt(this::strength)
                .thenComparing(rival -> hasOwnAddress(rival) && rival.taskRuns())
                .thenComparing(rival -> hasOwnAddress(rival) && rival.hasNameFromInit());
        // A former reader keeps its address and its receipt, so it must not win while another is seen reading.
        boolean readerIsKnown = only(rivals, Candidate::isReadingSlot).isPresent();
        return rivals.stream()
                .filter(rival -> strength(rival) > 0 && (rival.taskRuns() || !readerIsKnown))
                .max(rank)
                .flatMap(top -> only(rivals, rival -> rank.compare(rival, top) == 0));
    }

    /** Counts the kinds of strong evidence. A receipt is fresh if it was written since this server started. */
    private int strength(Candidate candidate) {
        return (hasOwnAddress(candidate) ? 1 : 0)
                + (candidate.isReadingSlot() ? 1 : 0)
                + (candidate.hasFreshReceipt() ? 1 : 0);
    }

    private Optional<Claim> byWeakEvidenceOrName(List<Candidate> rivals) {
        if (rivals.stream().anyMatch(rival -> strength(rival) > 0)) {
            // Weaker evidence must not decide what strong evidence has left open.
            return Optional.empty();
        }
        if (rivals.stream().anyMatch(Candidate::hasWeakEvidence)) {
            return onlyUncontested(rivals, Candidate::hasWeakEvidence)
                    .map(match -> mayReadAnotherServer(match)
                            ? offsetMismatch(match, rivals)
                            : match.claim(match.hasOffset() ? CONFIRMED : Standing.PROVISIONAL, ""));
        }
        return onlyUncontested(rivals, Candidate::hasNameFromInit)
                .map(match -> mayReadAnotherServer(match) || match.hasImplausibleOffset()
                        ? offsetMismatch(match, rivals)
                        : match.claim(Standing.PROVISIONAL, ""));
    }

    /** Returns the only match, unless another running rival could be the slot's client. Its next offset will tell. */
    private static Optional<Candidate> onlyUncontested(List<Candidate> rivals, Predicate<Candidate> test) {
        return only(rivals, test)
                .filter(match -> !match.slotIsActive()
                        || rivals.stream().filter(Candidate::taskRuns).allMatch(match::equals));
    }

    private boolean mayReadAnotherServer(Candidate candidate) {
        return candidate.seemsToReadElsewhere() || prior.doubted().contains(candidate.name());
    }

    private static Claim offsetMismatch(Candidate candidate, List<Candidate> rivals) {
        String reason = "its offset does not fit this server, which may be a copy of the one that it reads";
        return candidate.claim(rivals.size() == 1 ? Standing.OFFSET_MISMATCH : Standing.AMBIGUOUS, reason);
    }

    private static Claim losingClaim(Candidate loser, Optional<Claim> best, int rivals) {
        String doubt = rivals > 1 ? "another connector has the same slot name" : "only the names match";
        return best.filter(claim -> claim.standing() == CONFIRMED)
                .map(winner -> loser.claim(FOREIGN, "connector " + winner.name() + " reads slot " + winner.slot()))
                .orElseGet(() -> loser.claim(Standing.AMBIGUOUS, doubt));
    }

    private boolean hasOwnAddress(Candidate candidate) {
        return candidate.hasThisAddress()
                || ownAddresses.contains(candidate.pipeline().database());
    }

    private boolean isNamed(Candidate candidate) {
        return prior.named().contains(candidate.name())
                || prior.named().contains(Shard.of(candidate.name()).base());
    }

    private boolean isBound(Candidate candidate) {
        return prior.bound().contains(candidate.name());
    }

    /** Returns empty if no candidate matches, or if several do. */
    private static Optional<Candidate> only(List<Candidate> candidates, Predicate<Candidate> test) {
        List<Candidate> matches = candidates.stream().filter(test).toList();
        return matches.size() == 1 ? Optional.of(matches.get(0)) : Optional.empty();
    }
}
