package io.outboxcdc.it.faults;

import io.outboxcdc.it.fixture.OutboxTable;
import io.outboxcdc.it.fixture.Shell;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestServer;
import io.outboxcdc.stack.PostgresAddress;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/** Uses {@code pg_resetwal} to create a server whose OIDs exceed 2^31, and whose transaction ids are about to wrap around. */
final class AgedServer {

    static final long WRAPAROUND = 1L << 32;

    /** The version that Debian 12 installs. The embedded servers lack {@code pg_resetwal}. */
    private static final PostgresVersion VERSION = PostgresVersion.PG15;

    /** Ids that are 2^31 apart compare in reverse, so the server ages in shorter steps, with a freeze before each. */
    private static final List<Long> STEPS = List.of(1_500_000_000L, 3_000_000_000L, WRAPAROUND - 10_000);

    private static final int TRANSACTIONS_PER_SEGMENT = 1 << 20;
    private static final int SEGMENT_BYTES = 256 * 1024;

    private AgedServer() {}

    static TestServer start(Path data) throws IOException, SQLException, InterruptedException {
        return start(data, STEPS);
    }

    /** A server whose next transaction id is the last of the steps. */
    static TestServer start(Path data, List<Long> steps) throws IOException, SQLException, InterruptedException {
        Path programs = PgUpgrade.programs(VERSION);
        for (long next : steps) {
            try (TestServer server = open(data)) {
                freeze(server);
            }
            // PostgreSQL refuses to run as root.
            Shell.run(
                    """
                    run=(env)
                    [ "$(id -u)" != 0 ] || run=(unshare -U)
                    "${run[@]}" "$PROGRAMS/pg_resetwal" --next-transaction-id="$NEXT" --next-oid=3000000000 "$DATA"
                    """, Map.of("PROGRAMS", programs.toString(), "NEXT", Long.toString(next), "DATA", data.toString()));
            Files.write(
                    data.resolve("pg_xact/%04X".formatted(next / TRANSACTIONS_PER_SEGMENT)), new byte[SEGMENT_BYTES]);
        }
        return open(data);
    }

    /** Commits empty transactions until the next epoch has begun. */
    static void wrapAround(TestServer server) throws SQLException {
        server.run("DO $$ BEGIN WHILE pg_current_xact_id() < '" + WRAPAROUND + "' LOOP COMMIT; END LOOP; END $$");
    }

    private static TestServer open(Path data) throws IOException {
        return TestServer.start(VERSION, data, Map.of("track_commit_timestamp", "off"), Map.of());
    }

    private static void freeze(TestServer server) throws SQLException {
        server.run("ALTER DATABASE template0 ALLOW_CONNECTIONS true");
        for (String database : List.of("template0", "template1", "postgres")) {
            new OutboxTable(new PostgresAddress("localhost", server.port(), database, "postgres", ""))
                    .execute("VACUUM FREEZE");
        }
    }
}
