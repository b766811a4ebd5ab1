package io.outboxcdc.health.internal.binding;

import io.outboxcdc.admin.internal.state.ConnectorFacts;
import io.outboxcdc.admin.internal.state.Lsn;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What a service has seen connectors do. A failover or a restore erases the evidence for its own connector, and a failure erases
 * the evidence against another server's. Not thread-safe.
 */
final class Sightings {
    /** Each connector's database, as its configuration spells it. With another one, it may be anybody's connector. */
    private final Map<String, String> addresses = new HashMap<>();

    private final Set<String> readHere = new HashSet<>();
    private final Set<String> advancedElsewhere = new HashSet<>();
    private final Map<String, Lsn> doubtfulOffsets = new HashMap<>();
    private Optional<String> pipeline = Optional.empty();

    /** The chosen pipeline, once it was seen to read its slot. A pipeline that is added later does not replace it. */
    Optional<String> pipeline() {
        return pipeline;
    }

    PriorKnowledge prior(Map<String, ConnectorFacts> deployed) {
        deployed.forEach((name, connector) -> {
            if (!connector.database().equals(addresses.put(name, connector.database()))) {
                readHere.remove(name);
                advancedElsewhere.remove(name);
                doubtfulOffsets.remove(name);
            }
        });
        return new PriorKnowledge(Set.of(), Set.copyOf(readHere), Set.copyOf(advancedElsewhere));
    }

    /** Empty if the pipeline that is meant has no claim. */
    Optional<PipelineChoice> choose(List<Claim> claims, ServerEvidence server) {
        claims.forEach(claim -> note(claim, server));
        List<Claim> own = claims.stream()
                .filter(claim -> pipeline.equals(Optional.of(claim.pipeline())))
                .toList();
        if (!own.isEmpty() && own.stream().allMatch(claim -> claim.standing() == Standing.FOREIGN)) {
            pipeline = Optional.empty();
        }
        if (pipeline.isPresent()) {
            return PipelineChoice.among(own, claims, server);
        }
        Optional<PipelineChoice> choice = PipelineChoice.of(claims, server);
        pipeline = choice.filter(found -> found.certainty() == Certainty.CONFIRMED)
                .map(PipelineChoice::name)
                .filter(name -> claims.stream()
                        .anyMatch(claim -> claim.pipeline().equals(name) && readHere.contains(claim.name())));
        return choice;
    }

    private void note(Claim claim, ServerEvidence server) {
        boolean runs = claim.connector().reported().taskRuns();
        if (claim.standing() == Standing.CONFIRMED && runs && server.isRead(claim.slot())) {
            readHere.add(claim.name());
            advancedElsewhere.remove(claim.name());
        } else if (claim.standing() == Standing.FOREIGN) {
            readHere.remove(claim.name());
        } else if (claim.standing() == Standing.DOUBTFUL && runs) {
            // After a restore in place, the task also runs until its next attempt, but its offset does not advance.
            claim.offset()
                    .filter(offset -> offset.isAfter(doubtfulOffsets.computeIfAbsent(claim.name(), any -> offset)))
                    .ifPresent(any -> advancedElsewhere.add(claim.name()));
        }
    }
}
