package io.outboxcdc.health.internal.binding;

import io.outboxcdc.admin.model.Shard;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static io.outboxcdc.health.internal.binding.Standing.CONFIRMED;
import static io.outboxcdc.health.internal.binding.Standing.DOUBTFUL;
import static io.outboxcdc.health.internal.binding.Standing.FOREIGN;
import static io.outboxcdc.health.internal.binding.Standing.PROVISIONAL;
import static io.outboxcdc.health.internal.binding.Standing.UNCONFIRMED;
import static io.outboxcdc.health.internal.binding.Standing.UNRELATED;

/**
 * Decides whose connector it is. Database, slot and connector names repeat between teams, so a name only proposes a connector.
 *
 * @param ownAddresses the database addresses of confirmed connectors, as the workers spell them
 */
record BindingRule(PriorKnowledge prior, Set<String> ownAddresses) {

    private static final String UNEXPLAINED =
            "its offset does not fit this server, which may be a copy of the one that it reads";

    /** One claim for each candidate. */
    static List<Claim> apply(List<Candidate> candidates, PriorKnowledge prior) {
        Map<String, List<Candidate>> bySlot =
                candidates.stream().collect(Collectors.groupingBy(Candidate::slot, TreeMap::new, Collectors.toList()));
        List<Claim> claims = new ArrayList<>();
        List<List<Candidate>> undecided = new ArrayList<>();
        for (List<Candidate> rivals : bySlot.values()) {
            List<Claim> found = new BindingRule(prior, Set.of()).ofSlot(rivals);
            if (found.stream().anyMatch(claim -> claim.standing() == CONFIRMED)) {
                claims.addAll(found);
            } else {
                undecided.add(rivals);
            }
        }
        // A confirmed connector shows what the workers call this database, which settles its shards and neighbours.
        Set<String> ownAddresses = claims.stream()
                .filter(claim -> claim.standing() == CONFIRMED)
                .map(Claim::connector)
                .filter(connector -> connector.config().containsKey("database.hostname"))
                .map(connector -> connector.pipeline().database())
                .collect(Collectors.toSet());
        undecided.forEach(rivals -> claims.addAll(new BindingRule(prior, ownAddresses).ofSlot(rivals)));
        return claims;
    }

    private List<Claim> ofSlot(List<Candidate> all) {
        List<Claim> claims = new ArrayList<>();
        List<Candidate> rivals = new ArrayList<>();
        all.forEach(candidate -> excluded(candidate).ifPresentOrElse(claims::add, () -> rivals.add(candidate)));
        Optional<Claim> best =
                proven(rivals).map(winner -> claim(winner, CONFIRMED, "")).or(() -> likely(rivals));
        best.ifPresent(claims::add);
        rivals.stream()
                .filter(rival ->
                        best.filter(claim -> claim.name().equals(rival.name())).isEmpty())
                .forEach(rival -> claims.add(runnerUp(rival, best, rivals.size())));
        return claims;
    }

    private Optional<Claim> excluded(Candidate candidate) {
        if (candidate.otherDatabase().isPresent()) {
            return Optional.of(claim(
                    candidate,
                    FOREIGN,
                    "it reads database " + candidate.otherDatabase().get()));
        }
        // pg_upgrade changes the identifier. That is a fault to report if anything else shows that the connector is
        // ours.
        if (isNamed(candidate) || isBound(candidate) || hasOwnAddress(candidate) || candidate.hasReceipt()) {
            return Optional.empty();
        }
        if (candidate.hasOtherIdentifier()) {
            return Optional.of(claim(candidate, FOREIGN, "its offset is from another PostgreSQL server"));
        }
        return candidate.hasNamesHere() || candidate.hasWeakEvidence()
                ? Optional.empty()
                : Optional.of(claim(candidate, UNRELATED, "the database has neither that slot nor its publication"));
    }

    /** The connector that is named or bound, or has the most strong evidence. */
    private Optional<Candidate> proven(List<Candidate> rivals) {
        Optional<Candidate> strongest = strongest(rivals);
        Optional<Candidate> bound = only(rivals, this::isBound);
        // A bound connector loses its slot only to one that is reading it.
        Optional<Candidate> successor =
                strongest.filter(candidate -> candidate.connector().reported().taskRuns()
                        && candidate.server().isRead(candidate.slot())
                        && bound.filter(former -> strength(former) < strength(candidate)
                                        || !former.connector().reported().taskRuns())
                                .isPresent());
        return only(rivals, this::isNamed).or(() -> successor).or(() -> bound).or(() -> strongest);
    }

    private Optional<Candidate> strongest(List<Candidate> rivals) {
        // Of two connectors with this server's address, either is ours, so take the likelier reader.
        Comparator<Candidate> order = Comparator.comparingLong(this::strength)
                .thenComparing(candidate -> hasOwnAddress(candidate)
                        && candidate.connector().reported().taskRuns())
                .thenComparing(candidate -> hasOwnAddress(candidate) && candidate.hasInstalledName());
        Optional<Candidate> running = only(rivals, Candidate::isFollowedBySlot);
        return rivals.stream()
                .filter(candidate -> strength(candidate) > 0)
                // A former reader keeps its address and its receipt.
                .filter(candidate ->
                        running.isEmpty() || candidate.connector().reported().taskRuns())
                .max(order)
                .filter(top -> only(rivals, candidate -> order.compare(candidate, top) == 0)
                        .isPresent());
    }

    /** The connector with weak evidence, or else with the installed pipeline's name. */
    private Optional<Claim> likely(List<Candidate> rivals) {
        if (rivals.stream().anyMatch(candidate -> strength(candidate) > 0)) {
            return Optional.empty();
        }
        boolean weak = rivals.stream().anyMatch(Candidate::hasWeakEvidence);
        return only(rivals, weak ? Candidate::hasWeakEvidence : Candidate::hasInstalledName)
                .filter(candidate -> !isContested(candidate, rivals))
                .map(candidate -> {
                    if (candidate.seemsToReadElsewhere()
                            || prior.doubted().contains(candidate.name())
                            || (!weak && candidate.hasImplausibleOffset())) {
                        return claim(candidate, rivals.size() == 1 ? DOUBTFUL : UNCONFIRMED, UNEXPLAINED);
                    }
                    return claim(candidate, weak && candidate.hasOffset() ? CONFIRMED : PROVISIONAL, "");
                });
    }

    /** Whether another running connector could be the slot's client. Its next offset will tell. */
    private static boolean isContested(Candidate candidate, List<Candidate> rivals) {
        return candidate.server().isRead(candidate.slot())
                && rivals.stream()
                        .anyMatch(rival -> !rival.name().equals(candidate.name())
                                && rival.connector().reported().taskRuns());
    }

    private static Claim runnerUp(Candidate candidate, Optional<Claim> best, int rivals) {
        return best.filter(claim -> claim.standing() == CONFIRMED)
                .map(winner -> claim(candidate, FOREIGN, "connector " + winner.name() + " reads slot " + winner.slot()))
                .orElseGet(() -> claim(
                        candidate,
                        UNCONFIRMED,
                        rivals > 1 ? "another connector has the same slot name" : "only the names match"));
    }

    private long strength(Candidate candidate) {
        return Stream.of(hasOwnAddress(candidate), candidate.isFollowedBySlot(), candidate.hasFreshReceipt())
                .filter(Boolean::booleanValue)
                .count();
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

    private static Optional<Candidate> only(List<Candidate> candidates, Predicate<Candidate> test) {
        List<Candidate> matches = candidates.stream().filter(test).toList();
        return matches.size() == 1 ? Optional.of(matches.get(0)) : Optional.empty();
    }

    private static Claim claim(Candidate candidate, Standing standing, String reason) {
        return new Claim(
                candidate.connector(),
                candidate.slot(),
                candidate.look().isPresent(),
                candidate.position(),
                standing,
                reason);
    }
}
