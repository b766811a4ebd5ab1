package io.outboxcdc.client.inbox;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * Makes the inbox's statements use their indexes, whatever the statistics say. Its tables are often empty when they are analyzed
 * or a plan is cached, and the sequential scan that is cheapest then reads the whole backlog for each message of a burst.
 *
 * <p>All indexes of an empty table cost the same, so a statement must also leave no choice: it orders by its index, or reads by
 * {@code ctid}. JIT is off because a sort that cannot be avoided gets a prohibitive cost.
 */
final class IndexPlans {
    private static final String SETTINGS = """
            (VALUES ('enable_seqscan', 'off'), ('enable_bitmapscan', 'off'), ('enable_sort', 'off'), ('jit', 'off'),
                ('plan_cache_mode', 'force_generic_plan')) AS setting (name, value)""";
    private static final String FORCE =
            "SELECT set_config('outbox_inbox.' || name, current_setting(name), true), set_config(name, value, true) FROM "
                    + SETTINGS;
    private static final String RESTORE =
            "SELECT set_config(name, current_setting('outbox_inbox.' || name), true) FROM " + SETTINGS;

    private IndexPlans() {}

    /** Restores the settings after the statements, because a handler can follow in the same transaction. */
    static RoundTrip around(RoundTrip statements) {
        return new RoundTrip().add(FORCE).then(statements).add(RESTORE);
    }

    /** For the rest of a transaction without handlers. Its statements are rare, so each is planned for the table's current size. */
    static void forTransaction(Connection connection) throws SQLException {
        new RoundTrip()
                .add(FORCE)
                .add("SET LOCAL plan_cache_mode = force_custom_plan")
                .run(connection);
    }
}
