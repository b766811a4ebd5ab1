package io.outboxcdc.it.sql.writer;

import io.outboxcdc.it.sql.fixture.EmbeddedServer;
import io.outboxcdc.it.sql.fixture.PostgresVersion;
import io.outboxcdc.it.sql.fixture.TestDatabase;
import io.outboxcdc.it.sql.schema.SchemaUpgradeIT;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Measures the CPU time of a PostgreSQL backend for one prepared INSERT in its own transaction, as a ratio to Debezium's table.
 * Each table holds a week's rows at two events a second, and the tables take turns with five minutes' events.
 */
@Tag("benchmark")
@EnabledOnOs(OS.LINUX)
class InsertCpuBenchmarkIT {

    /** It has only a primary key. The columns have our names, and headers for the trace, so that one INSERT fits each table. */
    static final String DEBEZIUMS_TABLE = """
            CREATE TABLE outbox (
                id uuid PRIMARY KEY DEFAULT gen_random_uuid(),
                aggregate_type varchar(255) NOT NULL,
                aggregate_id varchar(255) NOT NULL,
                event_type varchar(255) NOT NULL,
                payload jsonb,
                headers jsonb)""";

    private static final Path PROGRAMS = Path.of(System.getProperty("postgres.programs", "/usr/lib/postgresql/%s/bin")
            .replace("%s", "18"));
    private static final int EVENTS_PER_ROUND = 600;
    private static final int ROWS = Integer.getInteger("insert.rows", 2016 * EVENTS_PER_ROUND);
    private static final int ROUNDS = Integer.getInteger("insert.rounds", 31);
    private static final int WARM_UP_ROUNDS = 3;
    private static final String PAYLOAD = "{\"orderId\": 1234, \"note\": \"" + "x".repeat(211) + "\"}";
    private static final String HEADERS =
            "{\"traceparent\": \"00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01\"}";

    private enum Ids {
        FROM_THE_DEFAULT,
        FROM_THE_WRITER
    }

    private record Contender(String name, TestDatabase database, Supplier<UUID> writersIds) {}

    @Test
    void cpuOfAnInsertBesideDebeziumsTable(@TempDir Path folder) throws Exception {
        try (EmbeddedServer server = startInstalledServer(folder)) {
            measure(server);
        }
    }

    /** The embedded programs are compiled for size, and spend a sixth of an INSERT on copying the triggers' conditions. */
    private static EmbeddedServer startInstalledServer(Path folder) throws IOException {
        assumeTrue(
                Files.isExecutable(PROGRAMS.resolve("postgres")),
                "Missing: postgres. It is not in " + PROGRAMS
                        + ". Set -Dpostgres.programs, with %s for the major version.");
        Files.createSymbolicLink(folder.resolve("bin"), PROGRAMS);
        return EmbeddedServer.start(PostgresVersion.PG18
                .server()
                // The library takes its programs only from an archive.
                .setPgBinaryResolver((_, _) -> new ProcessBuilder("tar", "-cJf", "-", "-C", folder.toString(), "bin")
                        .start()
                        .getInputStream())
                .setServerConfig("wal_level", "logical")
                .setServerConfig("autovacuum", "off")
                .setServerConfig("max_wal_size", "10GB"));
    }

    private static void measure(EmbeddedServer server) throws Exception {
        TestDatabase stock = TestDatabase.create(server, "stock");
        stock.run(DEBEZIUMS_TABLE, "CREATE ROLE writer LOGIN");
        TestDatabase current = TestDatabase.create(server, "latest");
        current.apply();
        TestDatabase released = TestDatabase.create(server, "released");
        released.install(SchemaUpgradeIT.released("0.12.0").with("outbox.slot_name", "released"));
        // Its random ids would cost more than its check.
        released.run("ALTER TABLE outbox ALTER id SET DEFAULT "
                + current.one("SELECT column_default FROM information_schema.columns"
                        + " WHERE table_name = 'outbox' AND column_name = 'id'"));
        List<Contender> contenders = List.of(
                new Contender("Debezium's table", stock, UUID::randomUUID),
                new Contender("The outbox", current, InsertCpuBenchmarkIT::timeOrderedId),
                new Contender("0.12.0, with today's ids", released, InsertCpuBenchmarkIT::timeOrderedId));
        for (Contender contender : contenders) {
            contender.database().run("GRANT INSERT ON outbox TO writer", """
                    INSERT INTO outbox (aggregate_type, aggregate_id, event_type, payload)
                    SELECT 'order', n, 'OrderPlaced', '{}' FROM generate_series(1, %d) AS n""".formatted(ROWS));
        }

        // PostgreSQL logs a whole page at its first change after a checkpoint, and random ids change more pages.
        for (boolean checkpoints : List.of(false, true)) {
            for (Ids ids : Ids.values()) {
                System.out.printf(
                        "Beside %d rows, ids %s, a checkpoint before each round: %s%n", ROWS, ids, checkpoints);
                compare(contenders, ids, checkpoints);
            }
        }

        for (Contender contender : contenders) {
            assertThat(contender.database().one("SELECT count(*) FROM outbox"))
                    .isEqualTo(Integer.toString(ROWS + 4 * (WARM_UP_ROUNDS + ROUNDS) * EVENTS_PER_ROUND));
        }
    }

    private static void compare(List<Contender> contenders, Ids ids, boolean checkpoints) throws Exception {
        double[][] micros = new double[contenders.size()][ROUNDS];
        try (Writer stock = new Writer(contenders.get(0), ids);
                Writer current = new Writer(contenders.get(1), ids);
                Writer released = new Writer(contenders.get(2), ids)) {
            List<Writer> writers = List.of(stock, current, released);
            for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
                if (checkpoints) {
                    contenders.getFirst().database().run("CHECKPOINT");
                }
                for (int turn = 0; turn < writers.size(); turn++) {
                    int next = Math.floorMod(round + turn, writers.size());
                    double measured = writers.get(next).microsPerInsert();
                    if (round >= 0) {
                        micros[next][round] = measured;
                    }
                }
            }
        }
        for (int index = 0; index < contenders.size(); index++) {
            double[] own = micros[index];
            double[] ratios = IntStream.range(0, ROUNDS)
                    .mapToDouble(round -> own[round] / micros[0][round])
                    .sorted()
                    .toArray();
            System.out.printf(
                    "  %s: %.0f microseconds, ratio %.2f (quartiles %.2f-%.2f)%n",
                    contenders.get(index).name(),
                    DoubleStream.of(own).sorted().toArray()[ROUNDS / 2],
                    ratios[ROUNDS / 2],
                    ratios[ROUNDS / 4],
                    ratios[3 * ROUNDS / 4]);
        }
    }

    /** Begins with the time, as the client library's ids do. */
    private static UUID timeOrderedId() {
        return new UUID(
                System.currentTimeMillis() << 16 | 0x7000, UUID.randomUUID().getLeastSignificantBits());
    }

    /** Not a superuser, who would skip the privilege check of each function. */
    private static final class Writer implements AutoCloseable {
        private final Contender contender;
        private final Ids ids;
        private final Connection connection;
        private final PreparedStatement insert;
        private final Path schedulerStatistics;

        Writer(Contender contender, Ids ids) throws SQLException {
            this.contender = contender;
            this.ids = ids;
            connection = contender.database().connect("writer");
            insert = connection.prepareStatement(
                    "INSERT INTO outbox (aggregate_type, aggregate_id, event_type, payload, headers, id) VALUES (?, ?, ?, ?, ?, %s)"
                            .formatted(ids == Ids.FROM_THE_WRITER ? "?" : "DEFAULT"));
            schedulerStatistics =
                    Path.of("/proc/" + connection.unwrap(PGConnection.class).getBackendPID(), "schedstat");
        }

        double microsPerInsert() throws IOException, SQLException {
            long before = cpuNanos();
            for (int event = 0; event < EVENTS_PER_ROUND; event++) {
                insert.setString(1, "order");
                insert.setString(2, Integer.toString(event));
                insert.setString(3, "OrderPlaced");
                insert.setObject(4, PAYLOAD, Types.OTHER);
                insert.setObject(5, HEADERS, Types.OTHER);
                if (ids == Ids.FROM_THE_WRITER) {
                    insert.setObject(6, contender.writersIds().get());
                }
                insert.executeUpdate();
            }
            return (cpuNanos() - before) / 1000.0 / EVENTS_PER_ROUND;
        }

        /** {@link ProcessHandle} counts in ticks of 10 ms, which are too coarse for a round. */
        private long cpuNanos() throws IOException {
            return Long.parseLong(Files.readString(schedulerStatistics).split(" ", -1)[0]);
        }

        @Override
        public void close() throws SQLException {
            connection.close();
        }
    }
}
