package io.outboxcdc.it.benchmarks;

import io.outboxcdc.it.fixture.RelayStack;
import io.outboxcdc.it.sql.fixture.EachPostgresVersion;
import io.outboxcdc.sql.SqlScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** Compares the rate of a small transaction with and without {@code outbox_number_at_commit}, in alternating rounds. */
@Tag("benchmark")
class CommitNumberBenchmarkIT extends EachPostgresVersion {

    private static final int ROUNDS = 15;
    private static final long ROUND_NANOS = 1_000_000_000L;

    @Test
    void aSmallTransactionWithAndWithoutTheTrigger() throws SQLException {
        // As in production, where a commit waits for the disk.
        database = databases.create(version, Map.of("fsync", "on", "synchronous_commit", "on"));
        database.apply(SqlScripts.bundled()
                .only(RelayStack.SCRIPTS.toArray(String[]::new))
                .with("outbox.polling", "on"));
        database.run(
                "CREATE TABLE orders (id int PRIMARY KEY, version int NOT NULL)",
                "INSERT INTO orders SELECT n, 0 FROM generate_series(0, 999) AS n");

        double[] ratios = new double[ROUNDS];
        try (Connection writer = database.connect()) {
            writer.setAutoCommit(false);
            // Warms up the JVM and the server.
            rate(writer, true);
            for (int round = 0; round < ROUNDS; round++) {
                boolean numberedFirst = round % 2 == 0;
                double first = rate(writer, numberedFirst);
                double second = rate(writer, !numberedFirst);
                ratios[round] = numberedFirst ? first / second : second / first;
            }
        }

        Arrays.sort(ratios);
        System.out.printf(
                Locale.ROOT,
                "Rate with the trigger, relative to without: median %.2f (%.2f to %.2f), fsync=%s, synchronous_commit=%s%n",
                ratios[ROUNDS / 2],
                ratios[0],
                ratios[ROUNDS - 1],
                database.one("SHOW fsync"),
                database.one("SHOW synchronous_commit"));
    }

    /** Transactions per second, each with an event and an update of its aggregate. */
    private double rate(Connection writer, boolean numbered) throws SQLException {
        database.run(
                "TRUNCATE outbox RESTART IDENTITY",
                "ALTER TABLE outbox " + (numbered ? "ENABLE" : "DISABLE") + " TRIGGER outbox_number_at_commit");
        int committed = 0;
        long begin = System.nanoTime();
        try (PreparedStatement event = writer.prepareStatement(
                        "INSERT INTO outbox (aggregate_type, aggregate_id, payload) VALUES ('order', ?, ?::jsonb)");
                PreparedStatement order =
                        writer.prepareStatement("UPDATE orders SET version = version + 1 WHERE id = ?")) {
            event.setString(2, "{\"note\": \"" + "x".repeat(200) + "\"}");
            for (; System.nanoTime() - begin < ROUND_NANOS; committed++) {
                event.setString(1, String.valueOf(committed % 1_000));
                event.executeUpdate();
                order.setInt(1, committed % 1_000);
                order.executeUpdate();
                writer.commit();
            }
        }
        double seconds = (System.nanoTime() - begin) / 1e9;
        // A renumbered row has drawn two numbers.
        assertThat(database.one("SELECT max(seq) FROM outbox"))
                .isEqualTo(String.valueOf(committed * (numbered ? 2 : 1)));
        return committed / seconds;
    }
}
