package io.outboxcdc.boot;

import org.junit.jupiter.api.Tag;

import static org.assertj.core.api.Assertions.assertThat;

/** The work per message does not grow with the backlog, although PostgreSQL has planned for an empty table. */
@Tag("full")
class BacklogIT extends ListenerFixture {
    private static final int MESSAGES = 1_000;

    /** A parked message, and 20,000 that wait for it. */
    private static final String BACKLOG = """
            INSERT INTO inbox_message (consumer, message_id, lane, topic, record_partition, record_offset, record_time,
                header_names, header_values, state, attempts)
            SELECT ?, n, md5('lane')::uuid, ?, 0, n, now(), '{}', '{}', CASE n WHEN 0 THEN 'parked' ELSE 'waiting' END, (n = 0)::int
            FROM generate_series(0, 20000) AS n""";

    private static final String BLOCKS =
            "SELECT heap_blks_read + heap_blks_hit + idx_blks_read + idx_blks_hit FROM pg_statio_user_tables WHERE relname = 'inbox_message'";

    @WithAndWithoutWorkers
    void noStatementScansTheBacklog(String mode) {
        start(
                ListenerPoolIT.Plain.class,
                mode,
                "outbox.inbox.metrics-interval=1h",
                "spring.datasource.hikari.maximum-pool-size=5");
        database.execute("ALTER TABLE inbox_message SET (autovacuum_enabled = off)");
        database.execute(
                "ALTER TABLE effect ADD planner text DEFAULT current_setting('enable_seqscan') || current_setting('enable_sort') || current_setting('plan_cache_mode')");
        database.execute("VACUUM ANALYZE inbox_message");
        burst(60, 10);
        awaitBurst(60, 10);
        database.execute("DELETE FROM effect");
        database.update(BACKLOG, topic, topic);
        eventually(() -> assertThat(statistic("n_tup_ins", "inbox_message")).isGreaterThan(20_000));
        long before = database.queryForObject(BLOCKS, Long.class);

        burst(MESSAGES, 500);
        awaitBurst(MESSAGES, 500);
        context.close();

        eventually(() -> assertThat(statistic("n_tup_ins", "effect")).isEqualTo(MESSAGES + 60));
        assertThat((database.queryForObject(BLOCKS, Long.class) - before) / MESSAGES)
                .as("blocks per message")
                .isLessThan(100);
        assertThat(column("SELECT DISTINCT planner FROM effect"))
                .as("the handler's planner settings")
                .containsExactly("ononauto");
    }

    private long statistic(String name, String table) {
        return database.queryForObject(
                "SELECT " + name + " FROM pg_stat_user_tables WHERE relname = ?", Long.class, table);
    }
}
