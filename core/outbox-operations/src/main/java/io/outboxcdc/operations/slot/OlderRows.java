package io.outboxcdc.operations.slot;

import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.admin.internal.state.Words;
import io.outboxcdc.operations.replay.ReplayQueue;

import java.sql.SQLException;
import java.time.Instant;
import java.util.Optional;

/**
 * Rows to replay that are older than the pipeline's first slot. Another publisher may have delivered them, or Kafka may have lost them,
 * and only an operator can tell which.
 */
public record OlderRows(long count, Instant registeredAt) {
    /**
     * The SQL condition for such a row. A row with a recorded origin was reinserted on purpose, by a repair that may precede the
     * registration.
     */
    private static final String OLDER = "restored IS NOT TRUE AND committed < %s AND NOT EXISTS (SELECT FROM "
            + PublishedIdTable.TABLE + " WHERE id = %s.id)";

    static Optional<OlderRows> in(ReplayQueue queue, SlotRegistry registry) throws SQLException {
        Optional<Instant> registered = registry.firstRegistered();
        if (registered.isEmpty()) {
            return Optional.empty();
        }
        long count = queue.count(OLDER.formatted(Sql.timestamp(registered.get()), queue.table()));
        return count == 0 ? Optional.empty() : Optional.of(new OlderRows(count, registered.get()));
    }

    public String message() {
        return Words.count(count, "row without a record is", "rows without a record are")
                + " older than the pipeline's first slot. Such rows were lost, or published in another way."
                + " If consumers do not need them, pass --since=" + registeredAt + " --accept-loss.";
    }
}
