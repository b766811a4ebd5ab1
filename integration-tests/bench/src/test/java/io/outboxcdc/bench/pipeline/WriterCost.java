package io.outboxcdc.bench.pipeline;

import io.outboxcdc.sql.internal.task.SqlTransactions;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Measures what an event costs the application that writes it. No connector runs meanwhile. */
final class WriterCost {

    /** What each writer repeats. */
    enum Work {
        /** One insert, without waiting for the disk, which would hide the cost of the table's constraint. */
        OUTBOX("outbox", Figure.INSERTS_PER_SECOND),
        /** The same, into the outbox's columns with only a primary key. */
        BARE_TABLE("bare_table", Figure.INSERTS_PER_SECOND),
        /** A durable transaction that inserts an order, updates it, and inserts an event. */
        WITH_EVENT("with_event", Figure.BUSINESS_TRANSACTIONS_PER_SECOND),
        WITHOUT_EVENT("without_event", Figure.BUSINESS_TRANSACTIONS_PER_SECOND);

        final String label;
        final Figure figure;

        Work(String label, Figure figure) {
            this.label = label;
            this.figure = figure;
        }
    }

    private static final int WRITERS = 4;
    private static final int SLICES = 4;

    private final BenchDatabase database;
    private final List<String> payloads = Orders.ofSize(Scenario.WRITER.payloadBytes);
    private final AtomicInteger orders = new AtomicInteger();

    private WriterCost(BenchDatabase database) {
        this.database = database;
    }

    /** The work that the others with this figure are compared with. */
    static Work baseline(Figure figure) {
        return figure == Figure.INSERTS_PER_SECOND ? Work.BARE_TABLE : Work.WITHOUT_EVENT;
    }

    /** Measures each work's rate for this long. They take turns, so that a change in the machine's speed affects all. */
    static Map<Work, Double> measure(BenchDatabase database, int seconds, ExecutorService threads)
            throws SQLException, InterruptedException, ExecutionException {
        database.execute(
                "CREATE TABLE IF NOT EXISTS bare_table (LIKE outbox INCLUDING DEFAULTS, PRIMARY KEY (id))",
                "TRUNCATE outbox, bare_table, purchase",
                "CHECKPOINT");
        WriterCost cost = new WriterCost(database);
        Duration slice = Duration.ofSeconds(seconds).dividedBy(SLICES);
        Map<Work, Double> rates = new EnumMap<>(Work.class);
        for (int i = 0; i < SLICES; i++) {
            for (Work work : Work.values()) {
                CountDownLatch connected = new CountDownLatch(WRITERS);
                Callable<Double> writer = () -> cost.repeat(work, slice, connected);
                for (Future<Double> rate : threads.invokeAll(Collections.nCopies(WRITERS, writer))) {
                    rates.merge(work, rate.get() / SLICES, Double::sum);
                }
            }
        }
        return rates;
    }

    private double repeat(Work work, Duration time, CountDownLatch connected)
            throws SQLException, InterruptedException {
        boolean business = work.figure == Figure.BUSINESS_TRANSACTIONS_PER_SECOND;
        try (Connection connection = database.address().connect();
                Statement statement = connection.createStatement();
                PreparedStatement place =
                        connection.prepareStatement("INSERT INTO purchase VALUES (?, 'new', ?::jsonb)");
                PreparedStatement pay =
                        connection.prepareStatement("UPDATE purchase SET status = 'paid' WHERE id = ?");
                PreparedStatement publish = connection.prepareStatement(
                        BenchDatabase.insertInto(work == Work.BARE_TABLE ? "bare_table" : "outbox", 1))) {
            // While the table is nearly empty, the planner would choose a scan for the update and keep that plan.
            statement.execute("SET enable_seqscan = off; SET synchronous_commit = " + (business ? "on" : "off"));
            if (business) {
                SqlTransactions.begin(connection);
            }
            connected.countDown();
            if (!connected.await(1, TimeUnit.MINUTES)) {
                throw new SQLException("another writer could not connect");
            }
            long start = System.nanoTime();
            int done = 0;
            for (; System.nanoTime() - start < time.toNanos(); done++) {
                int order = orders.incrementAndGet();
                String payload = payloads.get(order % payloads.size());
                if (business) {
                    place.setInt(1, order);
                    place.setString(2, payload);
                    place.execute();
                    pay.setInt(1, order);
                    pay.execute();
                }
                if (work != Work.WITHOUT_EVENT) {
                    publish.setString(1, "order");
                    publish.setString(2, Integer.toString(order));
                    publish.setString(3, payload);
                    publish.execute();
                }
                if (business) {
                    connection.commit();
                }
            }
            return done * 1e9 / (System.nanoTime() - start);
        }
    }
}
