package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.router.internal.connector.continuity.Session;
import io.outboxcdc.router.internal.connector.continuity.StreamSettings;
import io.outboxcdc.sql.internal.task.RoutingDigest;
import io.outboxcdc.sql.internal.task.ShardNames;
import io.outboxcdc.sql.internal.task.store.StoredTable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.SQLException;

/**
 * Tells the audit when a task starts with changed transforms. A monitor that was down while a temporary filter applied would
 * otherwise report the filtered events as lost.
 */
public final class RoutingReport {

    private static final Logger LOG = LoggerFactory.getLogger(RoutingReport.class);

    private static final String SETTINGS = """
            SELECT set_config('lock_timeout', '1s', false), set_config('synchronous_commit', 'local', false),
                set_config('default_transaction_read_only', 'off', false)""";

    /**
     * Stores the task's routing digest. A slot's first report does not count as a change: the monitor sees a lasting change
     * itself, and a temporary one ends with a second report.
     */
    private static final String REPORT = """
            UPDATE %s SET tasks = tasks || jsonb_build_object(slot, digest), routed_xid = CASE WHEN tasks ->> slot IS NULL THEN routed_xid END
            FROM (SELECT ?::text, ?::text) AS task (slot, digest) WHERE pipeline = ? AND tasks ->> slot IS DISTINCT FROM digest""";

    private RoutingReport() {}

    /** Stores the task's routing digest for the audit. A failure is only logged, so that it does not stop delivery. */
    public static void send(StreamSettings stream) {
        try (Session session = Session.plain(stream)) {
            session.execute(SETTINGS);
            for (StoredTable outbox : OutboxObjects.withAudit(session, stream)) {
                session.execute(
                        REPORT.formatted(outbox.sql()),
                        stream.slot(),
                        RoutingDigest.of(stream.options().all()).toString(),
                        ShardNames.base(stream.slot()));
            }
        } catch (SQLException e) {
            LOG.warn("Cannot report the transforms of slot {} to the audit: {}", stream.slot(), e.getMessage());
        }
    }
}
