package io.outboxcdc.operations.recovery.selection;

import io.outboxcdc.pipeline.Words;
import io.outboxcdc.pipeline.postgres.Sql;

import java.sql.SQLException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Optional;

/**
 * Rows to replay that are older than the pipeline's first slot. Another publisher may have delivered them, or Kafka may have lost them,
 * and only an operator can tell which.
 */
public record OlderRows(long count, Instant registeredAt) {
    /**
     * Counts such rows. A row with a recorded origin was reinserted on purpose, by a repair that may precede the
     * registration.
     */
    private static final String OLDER = """
            SELECT count(*) FROM queued WHERE restored IS NOT TRUE AND committed < ?
                AND NOT EXISTS (SELECT FROM pg_temp.evidence WHERE id = queued.id)
                AND NOT EXISTS (SELECT FROM pg_temp.pending_id WHERE id = queued.id)""";

    static Optional<OlderRows> inQueue(SelectionScope scope) throws SQLException {
        Optional<Instant> registered = new Registrations(scope).firstRegistered();
        if (registered.isEmpty()) {
            return Optional.empty();
        }
        long count = Sql.number(scope.connection(), OLDER, registered.get().atOffset(ZoneOffset.UTC));
        return count == 0 ? Optional.empty() : Optional.of(new OlderRows(count, registered.get()));
    }

    public String message() {
        return Words.count(count, "row without a record is", "rows without a record are")
                + " older than the pipeline's first slot. A recovery replays such rows, although another publisher may have delivered them."
                + " If consumers do not need them, pass --since=" + registeredAt + " --accept-loss.";
    }
}
