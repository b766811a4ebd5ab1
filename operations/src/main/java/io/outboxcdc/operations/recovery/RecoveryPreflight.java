package io.outboxcdc.operations.recovery;

import io.outboxcdc.delivery.table.MappedTable;
import io.outboxcdc.operations.slot.RecoverySession;
import io.outboxcdc.operations.slot.SlotContext;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.SqlErrors;
import io.outboxcdc.pipeline.postgres.catalog.ReplicationSlot;
import io.outboxcdc.pipeline.postgres.slot.SlotRegistration;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks that the connector reads this server, and tries the connections and privileges that a recovery uses only after it has
 * stopped the connector. Changes nothing.
 */
record RecoveryPreflight(Connection connection, RecoveryTarget target, SlotContext found) {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String TOO_MANY_CONNECTIONS = "53300";

    private static final String SERVER_PROBLEMS = """
            SELECT 'wal_level is not logical. Change it, and restart the server.' WHERE current_setting('wal_level') <> 'logical'
            UNION ALL
            SELECT 'all replication slots are taken. Drop an unused one, or raise max_replication_slots.' FROM pg_replication_slots
            WHERE slot_name <> ? HAVING count(*) >= current_setting('max_replication_slots')::int
            UNION ALL
            SELECT format('this role lacks a privilege. Run: GRANT EXECUTE ON FUNCTION %s TO %I;', oid::regprocedure, current_user)
            FROM pg_proc
            WHERE proname IN ('pg_logical_emit_message', 'pg_create_logical_replication_slot', 'pg_drop_replication_slot',
                    'pg_replication_slot_advance')
                AND pronamespace = 'pg_catalog'::regnamespace AND 'bytea'::regtype <> ALL (proargtypes)
                AND (proname <> 'pg_logical_emit_message' OR ?) AND NOT has_function_privilege(oid, 'EXECUTE')""";

    private static final String TABLE_PROBLEMS = """
            SELECT format('this role cannot reinsert rows. Run: GRANT SELECT, INSERT, DELETE ON %s TO %I;', outbox, current_user)
            FROM CAST(? AS regclass) AS outbox
            WHERE NOT (has_any_column_privilege(outbox, 'INSERT') AND has_table_privilege(outbox, 'DELETE'))""";

    private static final String SENDERS_TAKEN =
            "SELECT count(*) >= current_setting('max_wal_senders')::int FROM pg_stat_replication";

    List<String> problems(RecoveryOptions options) throws SQLException {
        Optional<String> veto =
                target.connector().veto(connection, target.connector().demand());
        if (veto.isPresent()) {
            return List.of(veto.get());
        }
        List<String> problems = new ArrayList<>(ownProblems(options));
        // A running task keeps its connection even if its login no longer works.
        // After an emergency drop, a new slot that nothing reads would fill the disk again.
        boolean dropped = found.server()
                .registration()
                .filter(SlotRegistration::wasDropped)
                .isPresent();
        if (isStreaming() || target.scope().tables().pipeline().takesSnapshot() || dropped) {
            target.connector()
                    .validationErrors()
                    .forEach(error -> problems.add("connector "
                            + target.connector().name() + " would not start again. Fix this first: " + error));
        }
        return List.copyOf(problems);
    }

    /** The problems that do not depend on the worker. */
    List<String> ownProblems(RecoveryOptions options) throws SQLException {
        Pipeline pipeline = target.scope().tables().pipeline();
        List<String> problems =
                new ArrayList<>(Sql.texts(connection, SERVER_PROBLEMS, target.slot(), !pipeline.usesOutboxConnector()));
        for (MappedTable table : target.scope().tables().selected(connection)) {
            problems.addAll(Sql.texts(connection, TABLE_PROBLEMS, table.id().sql()));
        }
        secondConnection().ifPresent(problems::add);
        replicationConnection().ifPresent(problems::add);

        if (options.unattended() && choseSnapshots(pipeline)) {
            problems.add("the recovery must set snapshot.mode=no_data. To confirm that, recover without --watch.");
        }
        return problems;
    }

    /** The default mode has no effect once there is an offset. Any other is the operator's choice. */
    static boolean choseSnapshots(Pipeline pipeline) {
        return pipeline.takesSnapshot()
                && !pipeline.settings().keyword("snapshot.mode", "initial").equals("initial");
    }

    private Optional<String> secondConnection() {
        try {
            RecoverySession.open(target.address(), TIMEOUT).close();
            return Optional.empty();
        } catch (SQLException e) {
            return Optional.of("a recovery needs a second connection: " + SqlErrors.firstLine(e)
                    + ". Check the role's CONNECTION LIMIT and max_connections.");
        }
    }

    private Optional<String> replicationConnection() throws SQLException {
        try {
            RecoverySession.openReplication(target.address(), TIMEOUT).close();
            return Optional.empty();
        } catch (SQLException e) {
            boolean freedByStop = TOO_MANY_CONNECTIONS.equals(e.getSQLState())
                    && isStreaming()
                    && Sql.isTrue(connection, SENDERS_TAKEN);
            return freedByStop
                    ? Optional.empty()
                    : Optional.of("a recovery needs a replication connection: " + SqlErrors.firstLine(e)
                            + ". Connect directly, as a role with REPLICATION, and check max_wal_senders.");
        }
    }

    private boolean isStreaming() {
        return found.slot().flatMap(ReplicationSlot::activePid).isPresent();
    }
}
