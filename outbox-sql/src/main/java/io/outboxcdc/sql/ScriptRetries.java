package io.outboxcdc.sql;

import io.outboxcdc.sql.internal.Backoff;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Applies scripts while applications write and other installers run. Its locks and settings end with each script's transaction. */
record ScriptRetries(Connection connection, Duration patience, Consumer<String> progress) {

    /**
     * Earlier releases, and outboxctl on a direct connection, hold the same lock for their whole run. The last statement takes a
     * table lock, which unlike an advisory lock makes the session notice the objects that were created while it waited.
     */
    private static final String EXCLUDE_INSTALLERS = """
            SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
            SET LOCAL lock_timeout = '2s';
            SELECT pg_advisory_xact_lock(hashtextextended('outbox installation', 0));
            SELECT FROM pg_catalog.pg_class LIMIT 0""";

    /** An unavailable lock, as during maintenance, and a deadlock. */
    private static final Set<String> RETRIABLE = Set.of("55P03", "40P01");

    private static final Backoff BACKOFF = new Backoff(200, 3_000);
    private static final int LONG_ATTEMPT_INTERVAL = 10;

    /** Returns the server's notices and warnings. */
    List<String> apply(SqlScript script, Map<String, String> settings) throws SQLException, InterruptedException {
        long start = System.nanoTime();
        for (int attempt = 1; ; attempt++) {
            String prologue = EXCLUDE_INSTALLERS + "; SET LOCAL lock_timeout = " + lockTimeoutMillis(script, attempt);
            String reason;
            try {
                return ScriptRunner.apply(connection, List.of(prologue), script, settings);
            } catch (SqlScriptException e) {
                if (e.sqlState().filter(RETRIABLE::contains).isEmpty()) {
                    throw e;
                }
                reason = script.name() + " is blocked by another transaction";
            } catch (SQLException e) {
                if (!RETRIABLE.contains(String.valueOf(e.getSQLState()))) {
                    throw e;
                }
                reason = "Another installation is running";
            }
            if (Duration.ofNanos(System.nanoTime() - start).compareTo(patience) >= 0) {
                throw new SQLTimeoutException(reason, "55P03");
            }
            progress.accept(reason + "; retrying.");
            Thread.sleep(BACKOFF.jitteredMillis(attempt));
        }
    }

    /** Other sessions queue behind a waiting ALTER TABLE, so most attempts give up quickly. */
    private long lockTimeoutMillis(SqlScript script, int attempt) {
        if (script.name().equals("40_slot.sql")) {
            // Slot creation blocks no other session, and a retry would wait for newer transactions.
            return Math.max(1, Math.min(Integer.MAX_VALUE, patience.toMillis()));
        }
        // Autovacuum yields only to a session that has waited for deadlock_timeout, which defaults to 1 s.
        return attempt % LONG_ATTEMPT_INTERVAL == 0 ? 1_500 : 100;
    }
}
