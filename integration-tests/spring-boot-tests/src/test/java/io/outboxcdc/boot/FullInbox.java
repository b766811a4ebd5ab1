package io.outboxcdc.boot;

import org.springframework.jdbc.core.JdbcTemplate;

/** Gives a benchmark the inbox of a consumer that has run for a week. An empty one hides the cost of a large index. */
final class FullInbox {

    /** The claim of an application that has no library. */
    static final String CLAIM = "INSERT INTO inbox (consumer, message_id) VALUES (?, ?) ON CONFLICT DO NOTHING";

    /** A week at two messages a second. */
    private static final int CLAIMS = Integer.getInteger("inbox.rows", 1_209_600);

    private FullInbox() {}

    /** Inserts claims with random ids. Sorting them is several times faster, and the fillfactor leaves the pages as full as without. */
    static void fill(JdbcTemplate database, String consumer) {
        database.execute("ALTER INDEX inbox_pkey SET (fillfactor = 70)");
        database.update("""
                INSERT INTO inbox (consumer, message_id, claimed_at)
                SELECT ?, id, now() - interval '7 days' + row_number() OVER (ORDER BY id) * interval '0.5 seconds'
                FROM (SELECT gen_random_uuid() AS id FROM generate_series(1, ?)) AS ids""", consumer, CLAIMS);
        database.execute("ALTER INDEX inbox_pkey RESET (fillfactor)");
        database.execute("VACUUM ANALYZE inbox");
        database.execute("CHECKPOINT");
    }
}
