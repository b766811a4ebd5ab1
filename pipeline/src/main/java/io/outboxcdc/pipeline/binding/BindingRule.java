package io.outboxcdc.pipeline.binding;

import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.sql.internal.task.ServerIdentity;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import static io.outboxcdc.pipeline.binding.Standing.ASSUMED;
import static io.outboxcdc.pipeline.binding.Standing.DOUBTFUL;
import static io.outboxcdc.pipeline.binding.Standing.FOREIGN;
import static io.outboxcdc.pipeline.binding.Standing.OURS;

/**
 * Decides which connector reads each slot of this database: the named one, else the one that the worker or its address confirms, else
 * the receipt's, else the only one with the installation's names. Teams that share a Connect cluster can all use the same names. A
 * restored copy has its original's receipt, so the worker's answer comes first. The class does no I/O.
 *
 * @param named the connectors or sharded pipelines that the user named
 * @param bound the connectors that an earlier search confirmed. They stay ours when a restore or an upgrade erases the evidence
 * @param doubted the connectors that an earlier search saw {@linkplain Claim#readsElsewhere on another server}
 */
public record BindingRule(Set<String> named, Set<String> bound, Set<String> doubted) {

    /** Returns one claim for each candidate. */
    List<Claim> apply(List<Candidate> candidates) {
        return candidates.stream()
                .collect(Collectors.groupingBy(Candidate::slot, TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .flatMap(ofSlot -> decideSlot(ofSlot).stream())
                .toList();
    }

    boolean isNamed(Candidate candidate) {
        return named.contains(candidate.name())
                || named.contains(Shard.of(candidate.name()).base());
    }

    boolean isConfirmed(Candidate candidate) {
        return isNamed(candidate) || isBound(candidate) || candidate.isConfirmed();
    }

    private boolean isBound(Candidate candidate) {
        return bound.contains(candidate.name());
    }

    private List<Claim> decideSlot(List<Candidate> candidates) {
        List<Claim> claims = new ArrayList<>();
        List<Candidate> rivals = new ArrayList<>();
        candidates.forEach(candidate -> ruledOut(candidate).ifPresentOrElse(claims::add, () -> rivals.add(candidate)));

        Optional<Claim> best = best(rivals);
        for (Candidate rival : rivals) {
            if (best.isPresent() && best.get().name().equals(rival.name())) {
                claims.add(best.get());
            } else if (best.isPresent() && best.get().standing() == OURS) {
                claims.add(foreign(rival, "connector " + best.get().name() + " reads slot " + rival.slot()));
            } else {
                claims.add(doubtful(
                        rival,
                        rivals.size() > 1 ? "another connector has the same slot name" : "only the names match"));
            }
        }
        return claims;
    }

    /** Returns the claim of a candidate that cannot be the slot's reader. A contradiction of a confirmed one is reported as a fault instead. */
    private Optional<Claim> ruledOut(Candidate candidate) {
        ServerIdentity own = candidate.server().identity();
        Optional<String> otherDatabase = Candidate.otherDatabase(candidate.connector(), own.database());
        if (otherDatabase.isPresent()) {
            return Optional.of(foreign(candidate, "it reads database " + otherDatabase.get()));
        }
        if (isConfirmed(candidate)) {
            return Optional.empty();
        }
        if (candidate.otherServer().isPresent()) {
            return Optional.of(foreign(
                    candidate,
                    "its worker logs in to " + candidate.otherServer().get().describe() + ", but this is "
                            + own.describe()));
        }
        // After pg_upgrade, the receipt's connector has the former server's identifier.
        if (candidate.hasOtherSystemId() && !candidate.hasReceipt()) {
            return Optional.of(foreign(candidate, "its offset is from another PostgreSQL server"));
        }
        return candidate.hasNamesHere() || candidate.hasDelivered()
                ? Optional.empty()
                : Optional.of(doubtful(candidate, "the database has neither that slot nor its publication"));
    }

    private Optional<Claim> best(List<Candidate> rivals) {
        if (rivals.stream().anyMatch(this::isConfirmed)) {
            // Several can be ours, such as a leftover and its successor.
            return only(
                            rivals,
                            List.of(
                                    this::isNamed,
                                    this::isConfirmed,
                                    Candidate::mayBeReading,
                                    rival -> rival.mayBeReading() && rival.hasReceipt(),
                                    this::isBound,
                                    Candidate::taskRuns,
                                    Candidate::hasReceipt,
                                    Candidate::hasInstalledName))
                    .map(winner -> new Claim(winner, OURS, ""));
        }
        // The worker cannot log in, or its plugin does not tell. Another running rival could be the slot's client.
        return only(
                        rivals,
                        List.of(Candidate::hasDelivered, rival -> !rival.hasDelivered() && rival.hasInstalledName()))
                .filter(match -> match.hasDelivered() || match.hasInstalledName())
                .filter(match -> rivals.stream().filter(Candidate::mayBeReading).allMatch(match::equals))
                .map(this::unconfirmed);
    }

    private Claim unconfirmed(Candidate match) {
        if (match.runsElsewhere()
                || doubted.contains(match.name())
                || (!match.hasDelivered() && match.isPastEndOfWal())) {
            return doubtful(
                    match,
                    "its worker does not confirm it, and its offset does not fit this server, which may be a copy");
        }
        if (match.look().isEmpty() && !match.hasReceipt()) {
            return new Claim(
                    match,
                    Standing.UNCHECKED,
                    "Kafka Connect does not return the offset of connector " + match.name() + ".");
        }
        return new Claim(match, match.hasDelivered() && match.hasOffset() ? OURS : ASSUMED, "");
    }

    /** Narrows the candidates by each test that any of them passes. Returns empty unless one remains. */
    private static Optional<Candidate> only(List<Candidate> candidates, List<Predicate<Candidate>> tests) {
        List<Candidate> left = candidates;
        for (Predicate<Candidate> test : tests) {
            left = left.stream().anyMatch(test) ? left.stream().filter(test).toList() : left;
        }
        return left.size() == 1 ? Optional.of(left.getFirst()) : Optional.empty();
    }

    private static Claim foreign(Candidate candidate, String reason) {
        return new Claim(
                candidate, FOREIGN, "Connector " + candidate.name() + " does not read this database: " + reason + ".");
    }

    private static Claim doubtful(Candidate candidate, String reason) {
        return new Claim(
                candidate,
                DOUBTFUL,
                "Cannot tell whether connector " + candidate.name() + " reads slot " + candidate.slot()
                        + " of this database: " + reason + ".");
    }
}
