package io.outboxcdc.bench.pipeline;

import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/** Times transactions at a fixed rate, from the commit's acknowledgement to the consumer. */
final class Latency {

    private static final int WRITERS = 8;

    private Latency() {}

    /** Measures the latency and, if {@code cluster} is given, the load on its brokers, and their pauses and the worker's. */
    static Measurement measure(
            Trial trial, Scenario scenario, int seconds, ExecutorService threads, Optional<BenchCluster> cluster)
            throws IOException, SQLException, InterruptedException, ExecutionException {
        // The contender is streaming once its backlog has arrived.
        trial.receive(trial.backlog(), id -> {}, () -> {});
        // The first second, in which connections open, is not measured.
        int perSecond = scenario.transactionsPerSecond() * scenario.rowsPerTransaction;
        int events = perSecond * (1 + seconds);
        if (cluster.isEmpty()) {
            return time(trial, scenario, perSecond, events, threads);
        }
        List<Long> brokers = cluster.get().pids();
        List<Long> worker = List.of(trial.jvm().orElseThrow().pid());
        Pauses brokersBefore = Pauses.of(brokers);
        Pauses workerBefore = Pauses.of(worker);
        try (ClusterCost cost = new ClusterCost(cluster.get(), scenario.shape)) {
            Measurement timed = time(trial, scenario, perSecond, events, threads);
            Map<Figure, Double> figures = new EnumMap<>(timed.figures());
            figures.putAll(cost.after(events));
            Pauses ofBrokers = Pauses.of(brokers).since(brokersBefore);
            Pauses ofWorker = Pauses.of(worker).since(workerBefore);
            figures.put(Figure.BROKER_PAUSES, (double) ofBrokers.count());
            figures.put(Figure.BROKER_PAUSE_MS, (double) ofBrokers.millis());
            figures.put(Figure.WORKER_PAUSES, (double) ofWorker.count());
            figures.put(Figure.WORKER_PAUSE_MS, (double) ofWorker.millis());
            return new Measurement(figures, timed.latencies());
        }
    }

    private static Measurement time(Trial trial, Scenario scenario, int perSecond, int events, ExecutorService threads)
            throws SQLException, InterruptedException, ExecutionException {
        long[] committed = new long[events];
        long[] received = new long[events];
        List<String> payloads = Orders.ofSize(scenario.payloadBytes);
        long start = System.nanoTime();
        List<Future<Long>> writers = IntStream.range(0, WRITERS)
                .mapToObj(writer ->
                        threads.submit(() -> write(trial.database(), scenario, payloads, writer, start, committed)))
                .toList();
        trial.receive(events, id -> received[id] = System.nanoTime(), () -> {});
        long elapsed = 0;
        for (Future<Long> writer : writers) {
            elapsed = Math.max(elapsed, writer.get());
        }
        List<Double> millis = IntStream.range(perSecond, events)
                .mapToObj(id -> Math.max(0, received[id] - committed[id]) / 1e6)
                .toList();
        Map<Figure, Double> figures = new EnumMap<>(percentiles(millis));
        figures.put(Figure.WRITTEN_PER_SECOND, events * 1e9 / elapsed);
        return new Measurement(figures, millis);
    }

    static Map<Figure, Double> percentiles(List<Double> millis) {
        List<Double> sorted = millis.stream().sorted().toList();
        return Map.of(Figure.P50_MS, sorted.get(sorted.size() / 2), Figure.P99_MS, sorted.get((int)
                (sorted.size() * 99L / 100)));
    }

    /**
     * Writes one writer's share of the events, and stores their commit times in {@code committed}. Returns the nanoseconds from
     * {@code start} to the last commit.
     */
    private static long write(
            BenchDatabase database, Scenario scenario, List<String> payloads, int writer, long start, long[] committed)
            throws SQLException {
        int rows = scenario.rowsPerTransaction;
        try (Connection connection = database.address().connect();
                PreparedStatement insert = connection.prepareStatement(BenchDatabase.insertInto("outbox", rows))) {
            for (int first = writer * rows; first < committed.length; first += WRITERS * rows) {
                LockSupport.parkNanos(
                        start + first * 1_000_000_000L / rows / scenario.transactionsPerSecond() - System.nanoTime());
                for (int row = 0; row < rows; row++) {
                    insert.setString(3 * row + 1, scenario.shape.typeOf(first + row));
                    insert.setString(3 * row + 2, Integer.toString(first + row));
                    insert.setString(3 * row + 3, payloads.get((first + row) % payloads.size()));
                }
                insert.execute();
                Arrays.fill(committed, first, first + rows, System.nanoTime());
            }
            return System.nanoTime() - start;
        }
    }
}
