package io.outboxcdc.boot;

import org.springframework.jdbc.core.JdbcTemplate;

/** Gives a benchmark the inbox of a consumer that has run for a week. An empty one hides the cost of a large index. */
final class FullInbox {

    /** Two messages a second. */
    static final int WEEK = 1_209_600;

    private FullInbox() {}

    /** Inserts claims with random ids, oldest first. */
    static void fill(JdbcTemplate database, String consumer, int claims) {
        database.update("""
                INSERT INTO inbox (consumer, message_id, claimed_at)
                SELECT ?, gen_random_uuid(), now() - n * interval '0.5 seconds' FROM generate_series(?, 1, -1) AS n""", consumer, claims);
        database.execute("VACUUM ANALYZE inbox");
        database.execute("CHECKPOINT");
    }
}
