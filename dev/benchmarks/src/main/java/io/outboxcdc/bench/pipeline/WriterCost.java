package io.outboxcdc.bench.pipeline;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Compares single-row inserts into the outbox and into the same columns with only a primary key. */
final class WriterCost {

    static final String OUTBOX = "outbox";
    static final String BARE = "bare_table";

    private static final int WRITERS = 4;
    private static final int SLICES = 4;

    private WriterCost() {}

    /** Measures inserts per second, by table. The tables take turns, so that a change in the machine's speed affects both. */
    static Map<String, Double> measure(BenchDatabase database, int seconds, ExecutorService threads)
            throws SQLException, InterruptedException, ExecutionException {
        database.execute(
                "CREATE TABLE IF NOT EXISTS " + BARE + " (LIKE outbox INCLUDING DEFAULTS, PRIMARY KEY (id))",
                "TRUNCATE outbox, " + BARE,
                "CHECKPOINT");
        List<String> payloads = Orders.ofSize(Scenario.WRITER.payloadBytes);
        Duration slice = Duration.ofSeconds(seconds).dividedBy(2L * SLICES);
        Map<String, Double> rates = new LinkedHashMap<>();
        for (int i = 0; i < 2 * SLICES; i++) {
            String table = i % 2 == 0 ? OUTBOX : BARE;
            CountDownLatch connected = new CountDownLatch(WRITERS);
            Callable<Double> writer = () -> write(database, table, payloads, slice, connected);
            for (Future<Double> rate : threads.invokeAll(Collections.nCopies(WRITERS, writer))) {
                rates.merge(table, rate.get() / SLICES, Double::sum);
            }
        }
        return rates;
    }

    private static double write(
            BenchDatabase database, String table, List<String> payloads, Duration time, CountDownLatch connected)
            throws SQLException, InterruptedException {
        try (Connection connection = database.address().connect();
                Statement statement = connection.createStatement();
                PreparedStatement insert = connection.prepareStatement(BenchDatabase.insertInto(table, 1))) {
            // Waiting for the disk would hide the difference.
            statement.execute("SET synchronous_commit = off");
            connected.countDown();
            if (!connected.await(1, TimeUnit.MINUTES)) {
                throw new SQLException("another writer could not connect");
            }
            long start = System.nanoTime();
            int rows = 0;
            for (; System.nanoTime() - start < time.toNanos(); rows++) {
                insert.setString(1, "order");
                insert.setString(2, Integer.toString(rows));
                insert.setString(3, payloads.get(rows % payloads.size()));
                insert.execute();
            }
            return rows * 1e9 / (System.nanoTime() - start);
        }
    }
}
