package io.outboxcdc.delivery.rule;

import java.time.Instant;

/**
 * A failover or restore that followed the connector's offset, and may have taken sequences back.
 *
 * @param after the commit time in that offset; the connector has not knowingly delivered any later row
 * @param keptCommitTimes false after a restore into another cluster, where every row has the commit time of the restore
 */
public record Rewind(Instant after, boolean keptCommitTimes) {
    /** For a pipeline that has no offset or no slot, so that nothing shows or rules out a rewind. */
    public static final Rewind POSSIBLE = new Rewind(Instant.MAX, false);

    public boolean isKnown() {
        return !equals(POSSIBLE);
    }
}
