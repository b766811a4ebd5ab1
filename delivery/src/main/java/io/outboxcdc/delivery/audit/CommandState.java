package io.outboxcdc.delivery.audit;

import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.AdvisoryLock;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.table.AuditFacts;
import io.outboxcdc.sql.internal.Poolers;
import io.outboxcdc.sql.internal.task.store.OutboxStore;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Optional;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.AUDIT_STATE;

/**
 * What a command that runs one round leaves for its next run. A monitor keeps the same in memory.
 *
 * @param monitored whether a monitor audits this pipeline too
 */
record CommandState(AuditStore store, boolean monitored) {

    private static final String MONITORED =
            "EXISTS (SELECT FROM %s WHERE pipeline = ? AND obstacle <> ? AND checked_at > now() - interval '5 minutes')";

    private static final String LOAD = """
            SELECT mark.* FROM %s, jsonb_to_record(next_mark) AS mark (xid bigint, taken_at timestamptz, server text, closed_at text)
            WHERE pipeline = ? AND (next_mark ->> 'after')::bigint = ?""";

    private static final String SAVE = """
            UPDATE %s SET next_mark = jsonb_build_object(
                'after', ?::bigint, 'xid', ?::bigint, 'taken_at', ?::timestamptz, 'server', ?::text, 'closed_at', ?::text)
            WHERE pipeline = ?""";

    /** Excludes other commands until the session ends, so that scheduled runs do not pile up during a long comparison. */
    static CommandState open(AuditStore store) throws SQLException {
        Connection connection = store.connection();
        if (!OutboxStore.probe(connection, store.findings().home(), AUDIT_STATE).has("next_mark")) {
            throw new CannotAuditException("the audit's tables are outdated; run outboxctl schema apply");
        }
        if (!Poolers.adapt(connection)
                && !new AdvisoryLock("outboxctl audit " + store.pipeline()).tryAcquire(connection)) {
            throw new OperationException("another run is comparing the outbox with Kafka");
        }
        return new CommandState(
                store,
                Sql.isTrue(
                        connection,
                        MONITORED.formatted(store.table(AUDIT_STATE)),
                        store.pipeline(),
                        AuditFacts.LEFT_TO_COMMAND));
    }

    /** The saved mark, unless a checkpoint has been stored since. */
    Optional<Mark> load(List<Checkpoint> history) throws SQLException {
        return Sql.first(
                store.connection(),
                LOAD.formatted(store.table(AUDIT_STATE)),
                row -> new Mark(
                        row.getLong("xid"),
                        row.getObject("taken_at", OffsetDateTime.class).toInstant(),
                        row.getString("server"),
                        Optional.ofNullable(row.getString("closed_at"))),
                store.pipeline(),
                lastXid(history));
    }

    void save(List<Checkpoint> history, Mark mark) throws SQLException {
        store.write(() -> Sql.execute(
                store.connection(),
                SAVE.formatted(store.table(AUDIT_STATE)),
                lastXid(history),
                mark.xid(),
                mark.time().toString(),
                mark.server(),
                mark.closedAt().orElse(null),
                store.pipeline()));
    }

    /** No further run may ever follow, so nothing must report that the audit has stalled. */
    void end() throws SQLException {
        if (!monitored && !store.connection().isClosed()) {
            store.setObstacle(AuditFacts.LEFT_TO_COMMAND);
        }
    }

    private static long lastXid(List<Checkpoint> history) {
        return history.isEmpty() ? 0 : history.getLast().xid();
    }
}
