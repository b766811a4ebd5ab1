package io.outboxcdc.pipeline.binding;

import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.sql.internal.task.Lsn;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Remembers what a long-running service has seen connectors do, because the evidence does not last. After a failover or
 * a restore, our connector no longer matches this server. After a failure, another server's connector no longer shows
 * that it reads elsewhere. Call {@link #forgetMoved} before each search, and {@link #recordAndChoose} after it.
 * Not thread-safe.
 */
final class ConnectorHistory {
    /** The database address in each connector's configuration. All four collections are by connector name. */
    private final Map<String, String> addresses = new HashMap<>();

    private final Set<String> seenReadingHere = new HashSet<>();
    private final Set<String> seenAdvancingElsewhere = new HashSet<>();
    private final Map<String, Lsn> firstMismatchedOffsets = new HashMap<>();
    private Optional<String> pinnedPipeline = Optional.empty();

    /** The chosen pipeline, once it was seen to read its slot. A pipeline that is added later does not replace it. */
    Optional<String> pinnedPipeline() {
        return pinnedPipeline;
    }

    void pin(String pipeline) {
        pinnedPipeline = Optional.of(pipeline);
    }

    /** Forgets each connector whose database address has changed, because it may now be another team's. */
    void forgetMoved(Map<String, ConnectorFacts> deployed) {
        deployed.forEach((name, connector) -> {
            String previous = addresses.put(name, connector.database());
            if (!connector.database().equals(previous)) {
                seenReadingHere.remove(name);
                seenAdvancingElsewhere.remove(name);
                firstMismatchedOffsets.remove(name);
            }
        });
    }

    PriorKnowledge knowledge() {
        return new PriorKnowledge(Set.of(), Set.copyOf(seenReadingHere), Set.copyOf(seenAdvancingElsewhere));
    }

    /** Returns empty if the pinned pipeline has no claim, or if none is pinned and no claim can be chosen. */
    Optional<PipelineChoice> recordAndChoose(List<Claim> claims, ServerEvidence server) {
        claims.forEach(claim -> record(claim, server));
        if (pinnedPipeline.isPresent()) {
            List<Claim> shards = claimsOf(pinnedPipeline.get(), claims);
            if (shards.isEmpty() || shards.stream().anyMatch(claim -> claim.standing() != Standing.FOREIGN)) {
                return PipelineChoice.among(shards, claims, server);
            }
        }
        // Nothing is pinned, or the pinned pipeline has proved to be foreign.
        Optional<PipelineChoice> choice = PipelineChoice.of(claims, server);
        pinnedPipeline = choice.filter(found -> found.certainty() == Certainty.CONFIRMED)
                .map(PipelineChoice::name)
                .filter(name -> claimsOf(name, claims).stream().map(Claim::name).anyMatch(seenReadingHere::contains));
        return choice;
    }

    private void record(Claim claim, ServerEvidence server) {
        if (claim.standing() == Standing.CONFIRMED && claim.taskRuns() && server.isRead(claim.slot())) {
            seenReadingHere.add(claim.name());
            seenAdvancingElsewhere.remove(claim.name());
        } else if (claim.standing() == Standing.FOREIGN) {
            seenReadingHere.remove(claim.name());
        } else if (claim.standing() == Standing.OFFSET_MISMATCH && claim.taskRuns() && claim.hasOffset()) {
            // Our own task also runs for a while after a restore in place, but its offset does not advance.
            Lsn offset = claim.offset().orElseThrow();
            Lsn first = firstMismatchedOffsets.putIfAbsent(claim.name(), offset);
            if (first != null && offset.isAfter(first)) {
                seenAdvancingElsewhere.add(claim.name());
            }
        }
    }

    private static List<Claim> claimsOf(String pipeline, List<Claim> claims) {
        return claims.stream()
                .filter(claim -> claim.pipeline().equals(pipeline))
                .toList();
    }
}
