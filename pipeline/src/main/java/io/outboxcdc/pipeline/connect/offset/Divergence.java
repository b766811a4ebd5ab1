package io.outboxcdc.pipeline.connect.offset;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.OffsetKey;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * WAL that the connector had read, and that the database lost in a failover or restore.
 *
 * @param at when the task noticed, before it published anything from the new history
 */
public record Divergence(Lsn from, Lsn to, Instant at) {

    /** The task keeps it in its offset for seven days. */
    public static Optional<Divergence> of(ConnectorOffset offset) {
        Instant at = Instant.ofEpochMilli(OffsetKey.ABANDONED_AT.number(offset.values()));
        return offset.lsn(OffsetKey.ABANDONED_FROM)
                .flatMap(from -> offset.lsn(OffsetKey.ABANDONED_TO).map(to -> new Divergence(from, to, at)));
    }

    public Problem finding(String connector) {
        return Problem.warning(
                "HISTORY_DIVERGED",
                "connector " + connector,
                "at " + at.truncatedTo(ChronoUnit.SECONDS) + ", connector " + connector + " went back from " + to
                        + " to " + from
                        + " after a failover or restore: Kafka may have events whose transactions the database lost",
                "List them with outboxctl verify --connect-url URL; see docs/how-to/recover-and-fail-over.md#after-a-failover.");
    }
}
