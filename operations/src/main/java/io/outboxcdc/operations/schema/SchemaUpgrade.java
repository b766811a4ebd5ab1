package io.outboxcdc.operations.schema;

import io.outboxcdc.pipeline.operation.OperationException;
import io.outboxcdc.pipeline.postgres.AdvisoryLock;
import io.outboxcdc.pipeline.postgres.Sql;
import io.outboxcdc.sql.PipelineNames;
import io.outboxcdc.sql.SqlScriptException;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.internal.Poolers;
import io.outboxcdc.sql.internal.task.SqlTransactions;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;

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

    /** Fails with everything that prevents a first installation of the outbox, and changes nothing. */
    public void check(SchemaPlan plan, Logins logins) throws SQLException {
        plan.requireNoDowngrade();
        if (plan.includesOutbox() && !plan.outbox().exists()) {
            List<String> problems = new Rehearsal(connection, plan).problems(logins);
            if (!problems.isEmpty()) {
                throw new OperationException("Pipeline " + plan.names().name()
                        + " cannot be installed yet. Nothing was changed.\n" + withFlags(String.join("\n", problems)));
            }
        }
    }

    /** If a script lacks privileges, the error also lists the statements for the logins, so that an administrator is asked only once. */
    public void apply(SchemaPlan plan, Logins logins) throws SQLException, InterruptedException {
        check(plan, logins);
        SqlScripts scripts = plan.sql();
        for (String script : plan.scripts()) {
            progress.accept("Applying " + script
                    + (script.equals(SchemaReader.SLOT_SCRIPT)
                            ? " (a new slot waits for open write transactions)"
                            : ""));
            report(apply(scripts.only(script), logins));
        }
        SqlTransactions.run(connection, () -> logins.apply(connection));
    }

    /** Fails unless this release can remove the pipeline, or the roles that an earlier removal has left. */
    public void requireRemovable(SchemaPlan plan) throws SQLException {
        plan.requireNoDowngrade();
        if (!plan.outbox().exists()
                && !Sql.hasRows(
                        connection,
                        "SELECT FROM pg_class WHERE relowner = to_regrole(?)",
                        plan.names().role("owner"))) {
            throw new OperationException("Pipeline " + plan.names().name() + " is not installed in database "
                    + connection.getCatalog() + ". Check --name and the database's address.");
        }
    }

    /** Keeps the outbox, an inbox that is in use, and roles that another database uses. */
    public void remove(PipelineNames names, boolean acceptLoss) throws SQLException, InterruptedException {
        lock();
        SqlScripts scripts = SqlScripts.migrations().named(names).with("outbox.accept_loss", acceptLoss ? "on" : "off");
        try {
            for (String script : List.of("uninstall", "drop_unused_inbox", "drop_roles")) {
                scripts.only("migrations/" + script + ".sql")
                        .applyTo(connection)
                        .forEach(this::report);
            }
        } catch (SqlScriptException e) {
            throw new OperationException(
                    String.valueOf(e.getMessage()).replace("SET outbox.accept_loss = on", "pass --accept-loss"), e);
        }
    }

    private void report(SqlScripts.Applied script) {
        script.notices().stream()
                .filter(notice -> !notice.endsWith(", skipping"))
                .flatMap(String::lines)
                .forEach(line -> progress.accept("  " + withFlags(line)));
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
