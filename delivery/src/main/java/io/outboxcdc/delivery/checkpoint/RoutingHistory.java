package io.outboxcdc.delivery.checkpoint;

import io.outboxcdc.delivery.table.Transactions;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.table.AuditFindingsTable;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Optional;
import java.util.UUID;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.AUDIT_MARK;
import static io.outboxcdc.sql.internal.task.store.SupportingTable.AUDIT_STATE;

/**
 * Since when the audit knows that the connector routes as it does now.
 *
 * @param xid the first transaction with this routing; empty if the change is too recent to tell
 * @param time rows that were created before it may have been routed otherwise; empty if there were none
 */
record RoutingHistory(Optional<Long> xid, Optional<Instant> time) {

    /** Nothing is known about the transactions before the first checkpoint. */
    private static final String READ = """
            SELECT greatest(routed_xid, (SELECT min(before_xid) FROM %s WHERE pipeline = state.pipeline AND xmin = written_xid)),
                routed_at
            FROM %s AS state WHERE pipeline = ? AND routing = ? AND routed_xid IS NOT NULL""";

    static RoutingHistory read(Connection connection, AuditFindingsTable audit, UUID routing) throws SQLException {
        long oldest = Sql.number(connection, "SELECT pg_snapshot_xmax(pg_current_snapshot())") - Transactions.MAX_AGE;
        return Sql.first(
                        connection,
                        READ.formatted(
                                AUDIT_MARK.sql(connection, audit.home()), AUDIT_STATE.sql(connection, audit.home())),
                        row -> new RoutingHistory(
                                Optional.of(Math.max(row.getLong(1), oldest)),
                                Optional.ofNullable(row.getObject(2, OffsetDateTime.class))
                                        .map(OffsetDateTime::toInstant)),
                        audit.pipeline(),
                        routing)
                .orElse(new RoutingHistory(Optional.empty(), Optional.empty()));
    }

    /** The SQL condition that a transaction may have had another routing. */
    String mayDifferFor(String xact) {
        return xid.map(first -> "NOT " + Transactions.since(xact, first)).orElse("true");
    }

    /** The SQL condition that a row was created under an earlier routing, and written again under this one. */
    String changedBetween(String created, String xact, Duration clockMargin) {
        return time.map(change -> "NOT (%s) AND %s < %s"
                        .formatted(mayDifferFor(xact), created, Sql.timestamp(change.minus(clockMargin))))
                .orElse("false");
    }
}
