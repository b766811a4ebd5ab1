package io.outboxcdc.pipeline.binding;

import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.sql.internal.task.Lsn;

import java.util.Optional;

/**
 * A connector's claim to a slot.
 *
 * @param offsetRead whether Connect was asked for its offset, and answered
 * @param offset the stored position, if it was among the evidence
 * @param reason why the connector is not watched, as the end of a sentence; empty text if it is
 */
public record Claim(
        ConnectorFacts connector,
        String slot,
        boolean offsetRead,
        Optional<Lsn> offset,
        Standing standing,
        String reason) {

    public boolean hasOffset() {
        return offset.isPresent();
    }

    boolean taskRuns() {
        return connector.reported().taskRuns();
    }

    public String name() {
        return connector.name();
    }

    /** The connector's name without a shard's suffix. */
    public String pipeline() {
        return Shard.of(name()).base();
    }

    /** A sentence about a connector that is not watched. */
    public String describe() {
        return switch (standing) {
            case CONFIRMED, PROVISIONAL -> "Connector " + name() + " reads slot " + slot + ".";
            case FOREIGN -> "Connector " + name() + " does not read this database: " + reason + ".";
            case OFFSET_MISMATCH, AMBIGUOUS, NAMES_ABSENT ->
                "Cannot tell whether connector " + name() + " reads slot " + slot + " of this database: " + reason
                        + ".";
        };
    }
}
