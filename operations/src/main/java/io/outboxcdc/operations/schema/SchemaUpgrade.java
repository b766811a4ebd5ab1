package io.outboxcdc.operations.schema;

import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.AdvisoryLock;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.SqlScriptException;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.internal.Poolers;
import io.outboxcdc.sql.internal.task.SqlTransactions;
import org.postgresql.util.PSQLException;
import org.postgresql.util.PSQLState;
import org.postgresql.util.ServerErrorMessage;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Applies a plan while applications write. Each script is one transaction, so an interrupted run can simply be repeated.
 *
 * @param connection dedicated to this run
 * @param patience limits the retries of each step
 */
public record SchemaUpgrade(Connection connection, Duration patience, Consumer<String> progress) {

    /** Every installer takes this lock for each script. */
    private static final AdvisoryLock LOCK = new AdvisoryLock("outbox installation");

    private static final String INSUFFICIENT_PRIVILEGE = "42501";

    /** The states with which the scripts refuse a setting, a server or a name that is taken. */
    private static final Set<String> REFUSALS = Set.of("22023", "55000", "42P07");

    private static final Pattern SET_ADVICE =
            Pattern.compile("SET outbox\\.(slot_name|publication_name|replication|existing_rows|writers_lock) = ");

    /**
     * Excludes other installers until the connection closes. Call it before reading the plan. A pooler would keep such a lock, so
     * through one, installers take turns script by script.
     */
    public void lock() throws SQLException, InterruptedException {
        if (Poolers.adapt(connection) || LOCK.tryAcquire(connection)) {
            return;
        }
        progress.accept("  Another installation is running; retrying.");
        if (!LOCK.tryAcquire(connection, patience)) {
            throw blocked("Another installation is running");
        }
    }

    /** Fails if the outbox's name belongs to a table of another shape, before the first scripts leave half an installation. */
    public void requireCompatibleTable(SchemaPlan plan) throws SQLException {
        if (!plan.scripts().contains(SchemaReader.TABLE_SCRIPT)) {
            return;
        }
        try {
            new SchemaReader(connection).checkExistingTable(plan.names());
        } catch (PSQLException e) {
            ServerErrorMessage error = e.getServerErrorMessage();
            if (error == null || !PSQLState.OBJECT_NOT_IN_STATE.getState().equals(e.getSQLState())) {
                throw e;
            }
            throw new OperationException(
                    error.getMessage() + ": " + error.getDetail() + ". Nothing was changed. " + error.getHint(), e);
        }
    }

    /** If a script lacks privileges, the error also lists the statements for the logins, so that an administrator is asked only once. */
    public void apply(SchemaPlan plan, Logins logins) throws SQLException, InterruptedException {
        plan.requireNoDowngrade();
        SqlScripts scripts = SqlScripts.bundled().named(plan.names());
        for (Map.Entry<String, String> setting : plan.passed().entrySet()) {
            scripts = scripts.with(setting.getKey(), setting.getValue());
        }
        if (plan.includesOutbox() && !plan.outbox().exists()) {
            rehearse(scripts.only(plan.scripts().toArray(String[]::new)), plan.passed());
        }

        for (String script : plan.scripts()) {
            progress.accept("Applying " + script
                    + (script.equals(SchemaReader.SLOT_SCRIPT)
                            ? " (a new slot waits for open write transactions)"
                            : ""));
            apply(scripts.only(script), logins).notices().stream()
                    .filter(notice -> !notice.endsWith(", skipping"))
                    .flatMap(String::lines)
                    .forEach(line -> progress.accept("  " + withFlags(line)));
        }
    }

    /**
     * Runs a first installation in a transaction that is rolled back, so that a refusal leaves no roles, which would keep another
     * database from using the name. It ends at the slot, which no such transaction can create. Other failures are left to the real
     * run, which retries them or lists the statements for an administrator.
     */
    private void rehearse(SqlScripts scripts, Map<String, String> settings) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.setEscapeProcessing(false);
            SqlTransactions.rolledBack(connection, () -> {
                statement.execute("SET LOCAL lock_timeout = '1s'");
                for (Map.Entry<String, String> setting : settings.entrySet()) {
                    Sql.text(connection, "SELECT set_config(?, ?, true)", setting.getKey(), setting.getValue());
                }
                return statement.execute(String.join("\n", scripts.texts().values()));
            });
        } catch (PSQLException e) {
            ServerErrorMessage error = e.getServerErrorMessage();
            if (error != null && REFUSALS.contains(String.valueOf(e.getSQLState()))) {
                throw new OperationException(
                        withFlags(Stream.of(
                                        error.getMessage(), error.getDetail(), error.getHint(), "Nothing was changed.")
                                .filter(Objects::nonNull)
                                .collect(Collectors.joining("\n"))),
                        e);
            }
        }
    }

    private SqlScripts.Applied apply(SqlScripts script, Logins logins) throws SQLException, InterruptedException {
        try {
            return script.applyTo(connection, patience, line -> progress.accept("  " + line))
                    .get(0);
        } catch (SqlScriptException e) {
            List<String> lines = new ArrayList<>(List.of(withFlags(String.valueOf(e.getMessage()))));
            if (e.sqlState().filter(INSUFFICIENT_PRIVILEGE::equals).isPresent()) {
                lines.addAll(logins.forAdministrator(connection));
            }
            lines.add("-- That script was rolled back. Fix the cause and run this command again.");
            throw new OperationException(String.join("\n", lines), e);
        } catch (SQLTimeoutException e) {
            throw blocked(String.valueOf(e.getMessage()));
        }
    }

    /** The scripts advise a SET, which this command's user has no session for. */
    private static String withFlags(String message) {
        return SET_ADVICE.matcher(message).replaceAll("pass --set $1=");
    }

    private static OperationException blocked(String reason) {
        return new OperationException(
                reason + ". Find its session in pg_stat_activity, or raise --wait, and run this command again.");
    }
}
