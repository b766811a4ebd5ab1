package io.outboxcdc.operations.schema;

import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.pipeline.postgres.SqlErrors;
import io.outboxcdc.sql.internal.task.SqlTransactions;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Tries a first installation in a transaction that is rolled back, so that a refusal leaves nothing. No such transaction can create a
 * slot, so the catalog must tell whether that would succeed.
 */
final class Rehearsal {

    /** An unavailable lock and a deadlock, which the real run retries. */
    private static final Set<String> TRANSIENT = Set.of("55P03", "40P01");

    private static final String SLOT_AFTER_WRITE = "25001";

    private static final String NEEDS_SLOT = """
            SELECT lower(current_setting('outbox.replication', true)) IS DISTINCT FROM 'off' AND NOT EXISTS (
                SELECT FROM pg_replication_slots
                WHERE regexp_replace(slot_name, '_[0-9]+_of_[0-9]+$', '') = coalesce(nullif(current_setting('outbox.slot_name', true), ''), ?))""";

    private static final String SERVER_PROBLEMS = """
            SELECT problem FROM pg_roles, to_regrole('rds_replication') AS rds,
                coalesce(substring(current_setting('outbox.shards', true) FROM '^[0-9]{1,2}$')::int, 1) AS shards, LATERAL (VALUES
                (current_setting('wal_level') <> 'logical',
                    'wal_level is not logical. Set it, and restart the server. For tests that publish nothing, pass --set replication=off.'),
                (current_setting('track_commit_timestamp') = 'off' AND lower(current_setting('outbox.writers_lock', true)) IS DISTINCT FROM 'on',
                    'track_commit_timestamp is off, so a replay could reorder events. Run ALTER SYSTEM SET track_commit_timestamp = on,'
                    ' and restart the server. If every writer locks the aggregate, pass --set writers_lock=on instead.'),
                (current_setting('max_replication_slots')::int < shards + (SELECT count(*) FROM pg_replication_slots),
                    format('The pipeline needs %s free replication slot(s). Drop an unused one, or raise max_replication_slots and restart the server.', shards)),
                (current_setting('max_wal_senders')::int < shards + (SELECT count(*) FROM pg_stat_replication),
                    format('The connector needs %s free WAL sender(s). Raise max_wal_senders, and restart the server.', shards)),
                (NOT (rolsuper OR rolreplication) AND pg_has_role(rds, 'MEMBER') IS NOT TRUE,
                    format(E'Role %I cannot create a slot. As an administrator, run:\\n' ||
                        CASE WHEN rds IS NULL THEN 'ALTER ROLE %1$I REPLICATION;' ELSE 'GRANT rds_replication TO %1$I;' END, rolname)))
                AS checks (failed, problem)
            WHERE failed AND rolname = current_user""";

    private final Connection connection;
    private final SchemaPlan plan;
    private final List<String> problems = new ArrayList<>();

    Rehearsal(Connection connection, SchemaPlan plan) {
        this.connection = connection;
        this.plan = plan;
    }

    /** Returns what prevents the installation, as lines to print. */
    List<String> problems(Logins logins) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.setEscapeProcessing(false);
            SqlTransactions.rolledBack(connection, () -> {
                runScripts(statement);
                logins.apply(connection);
                return true;
            });
        } catch (OperationException e) {
            problems.add(e.getMessage());
        } catch (PSQLException e) {
            ServerErrorMessage error = e.getServerErrorMessage();
            if (error == null) {
                throw e;
            }
            if (!TRANSIENT.contains(e.getSQLState())) {
                Stream.of(error.getMessage(), error.getDetail(), error.getHint())
                        .filter(Objects::nonNull)
                        .forEach(problems::add);
            }
            if (SqlErrors.lacksPrivilege(e)) {
                problems.addAll(logins.forAdministrator(connection));
            }
        }
        return problems;
    }

    private void runScripts(Statement statement) throws SQLException {
        statement.execute("SET LOCAL lock_timeout = '1s'");
        for (Map.Entry<String, String> setting : plan.passed().entrySet()) {
            Sql.text(connection, "SELECT set_config(?, ?, true)", setting.getKey(), setting.getValue());
        }
        boolean needsSlot = plan.scripts().contains(SchemaReader.SLOT_SCRIPT)
                && Sql.isTrue(connection, NEEDS_SLOT, plan.names().slot());
        if (needsSlot) {
            problems.addAll(Sql.texts(connection, SERVER_PROBLEMS));
        }
        // Script 10 warns of the privileges that later scripts need, which matters only if one of those fails.
        List<String> warnings = new ArrayList<>();
        try {
            for (Map.Entry<String, String> script : plan.sql().texts().entrySet()) {
                if (needsSlot && script.getKey().equals(SchemaReader.SLOT_SCRIPT)) {
                    trySlot(statement, script.getValue());
                    continue;
                }
                statement.execute(script.getValue());
                SQLWarning warning = statement.getWarnings();
                if (warning != null && script.getKey().equals(SchemaReader.ROLES_SCRIPT)) {
                    warnings.add(warning.getMessage());
                }
            }
        } catch (SQLException e) {
            if (SqlErrors.lacksPrivilege(e)) {
                problems.addAll(warnings);
            }
            throw e;
        }
    }

    /** Runs the script's checks, which precede the slot's creation, and lets the later scripts proceed without a slot. */
    private void trySlot(Statement statement, String script) throws SQLException {
        if (problems.isEmpty()) {
            Savepoint before = connection.setSavepoint();
            try {
                statement.execute(script);
            } catch (SQLException e) {
                if (!SLOT_AFTER_WRITE.equals(e.getSQLState())) {
                    throw e;
                }
                connection.rollback(before);
            }
        }
        if (Sql.hasRows(
                connection,
                "SELECT FROM " + plan.names().outbox().sql()
                        + " WHERE coalesce(current_setting('outbox.existing_rows', true), '') = '' LIMIT 1")) {
            problems.add(plan.names().outbox() + " has rows that a new slot would not publish. To publish them, pass"
                    + " --set existing_rows=publish. If they were delivered, pass --set existing_rows=delivered.");
        }
        statement.execute("SET LOCAL outbox.replication = off");
    }
}
