package io.outboxcdc.operations.schema;

import io.outboxcdc.admin.internal.jdbc.AdvisoryLock;
import io.outboxcdc.admin.internal.jdbc.Sql;
import io.outboxcdc.operations.OperationException;
import io.outboxcdc.sql.SqlScriptException;
import io.outboxcdc.sql.SqlScripts;
import io.outboxcdc.sql.internal.Backoff;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Applies a plan while applications write. Each script is one transaction, so an interrupted run can simply be repeated. */
public final class SchemaUpgrade {

    /** Shared with the Spring Boot starter's installer. */
    private static final AdvisoryLock LOCK = new AdvisoryLock("outbox installation");

    /** The SQLSTATEs to retry: an unavailable lock, as during maintenance, and a deadlock. */
    private static final Set<String> RETRIABLE = Set.of("55P03", "40P01");

    private static final Backoff BACKOFF = new Backoff(200, 3_000);
    private static final int LONG_ATTEMPT_INTERVAL = 10;

    private final Connection connection;
    private final Duration wait;
    private final Consumer<String> progress;

    /** The connection must be dedicated to this run. {@code wait} limits the retries of each step. */
    public SchemaUpgrade(Connection connection, Duration wait, Consumer<String> progress) {
        this.connection = connection;
        this.wait = wait;
        this.progress = progress;
    }

    /** Excludes other installers until the connection closes. Call it before reading the plan. */
    public void lock() throws SQLException, InterruptedException {
        long start = System.nanoTime();
        for (int attempt = 1; !LOCK.tryAcquire(connection); attempt++) {
            pause("Another installation is running", attempt, start);
        }
    }

    public void apply(SchemaPlan plan) throws SQLException, InterruptedException {
        plan.requireNoDowngrade();
        SqlScripts scripts = SqlScripts.bundled().named(plan.names());
        for (Map.Entry<String, String> setting : plan.passed().entrySet()) {
            scripts = scripts.with(setting.getKey(), setting.getValue());
        }
        connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
        for (String script : plan.scripts()) {
            progress.accept("Applying " + script
                    + (script.equals(SchemaReader.SLOT_SCRIPT)
                            ? " (a new slot waits for open write transactions)"
                            : ""));
            applyWithRetries(script, scripts.only(script)).notices().stream()
                    .filter(notice -> !notice.endsWith(", skipping"))
                    .flatMap(String::lines)
                    .forEach(line -> progress.accept("  " + line));
        }
        Sql.execute(connection, "RESET lock_timeout");
    }

    private SqlScripts.Applied applyWithRetries(String name, SqlScripts script)
            throws SQLException, InterruptedException {
        long start = System.nanoTime();
        for (int attempt = 1; ; attempt++) {
            Sql.execute(connection, "SELECT set_config('lock_timeout', ?, false)", lockTimeout(name, attempt));
            try {
                return script.applyTo(connection).get(0);
            } catch (SqlScriptException e) {
                if (e.sqlState().filter(RETRIABLE::contains).isEmpty()) {
                    throw new OperationException(
                            e.getMessage()
                                    + "\n-- That script was rolled back. Fix the cause and run this command again.",
                            e);
                }
                pause(name + " is blocked by another transaction", attempt, start);
            }
        }
    }

    /** The lock timeout for one attempt. Other sessions queue behind a waiting ALTER TABLE, so most attempts give up quickly. */
    private String lockTimeout(String script, int attempt) {
        if (script.equals(SchemaReader.SLOT_SCRIPT)) {
            // Slot creation blocks no other session, and a retry would wait for newer transactions.
            return String.valueOf(Math.max(1, Math.min(Integer.MAX_VALUE, wait.toMillis())));
        }
        // Autovacuum yields only to a session that has waited for deadlock_timeout, which defaults to 1 s.
        return attempt % LONG_ATTEMPT_INTERVAL == 0 ? "1500ms" : "100ms";
    }

    private void pause(String reason, int attempt, long start) throws InterruptedException {
        if (Duration.ofNanos(System.nanoTime() - start).compareTo(wait) >= 0) {
            throw new OperationException(
                    reason + ". Find its session in pg_stat_activity, or raise --wait, and run this command again.");
        }
        progress.accept("  " + reason + "; retrying.");
        Thread.sleep(BACKOFF.jitteredMillis(attempt));
    }
}
