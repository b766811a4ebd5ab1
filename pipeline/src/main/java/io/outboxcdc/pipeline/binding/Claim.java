package io.outboxcdc.pipeline.binding;

import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Shard;

/**
 * A connector's claim to a slot.
 *
 * @param doubt a sentence about a connector that may not be watched; otherwise empty text
 */
public record Claim(Candidate candidate, Standing standing, String doubt) {

    public ConnectorFacts connector() {
        return candidate.connector();
    }

    public String name() {
        return candidate.name();
    }

    /** The connector's name without a shard's suffix. */
    public String pipeline() {
        return Shard.of(name()).base();
    }

    public String slot() {
        return candidate.slot();
    }

    /** Whether it may read this database, which has its slot or its publication. */
    public boolean isPossible() {
        return standing != Standing.FOREIGN && (standing != Standing.DOUBTFUL || candidate.hasNamesHere());
    }

    /** Whether it was seen to work on another server. It must not be taken for ours once it fails, and no longer shows that. */
    public boolean readsElsewhere() {
        return !standing.permits(Access.CHANGE)
                && (candidate.otherServer().isPresent() || candidate.hasOtherSystemId() || candidate.runsElsewhere());
    }
}
