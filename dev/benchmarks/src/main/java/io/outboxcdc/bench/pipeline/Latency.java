package io.outboxcdc.bench.pipeline;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/** Times single-event transactions at a fixed rate, from the commit's acknowledgement to the consumer. */
final class Latency {

    private static final int RATE = 1000;
    private static final int WRITERS = 8;

    /** The first second, in which connections open, is not measured. */
    private static final int LEAD_IN = RATE;

    private Latency() {}

    static Map<Figure, Double> measure(Trial trial, int seconds, ExecutorService threads)
            throws SQLException, InterruptedException, ExecutionException {
        // The contender is streaming once its backlog has arrived.
        trial.receive(trial.backlog(), id -> {}, () -> {});
        int events = LEAD_IN + RATE * seconds;
        long[] committed = new long[events];
        long[] received = new long[events];
        List<String> payloads = Orders.ofSize(Scenario.LATENCY.payloadBytes);
        long start = System.nanoTime();
        List<Future<Long>> writers = IntStream.range(0, WRITERS)
                .mapToObj(writer -> threads.submit(() -> write(trial.database(), payloads, writer, start, committed)))
                .toList();
        trial.receive(events, id -> received[id] = System.nanoTime(), () -> {});
        long elapsed = 0;
        for (Future<Long> writer : writers) {
            elapsed = Math.max(elapsed, writer.get());
        }
        double[] millis = IntStream.range(LEAD_IN, events)
                .mapToDouble(id -> Math.max(0, received[id] - committed[id]) / 1e6)
                .sorted()
                .toArray();
        return Map.of(
                Figure.P50_MS,
                millis[millis.length / 2],
                Figure.P99_MS,
                millis[millis.length * 99 / 100],
                Figure.WRITTEN_PER_SECOND,
                events * 1e9 / elapsed);
    }

    /** Returns the nanoseconds from {@code start} to its last commit. */
    private static long write(BenchDatabase database, List<String> payloads, int writer, long start, long[] committed)
            throws SQLException {
        try (Connection connection = database.address().connect();
                PreparedStatement insert = connection.prepareStatement(BenchDatabase.insertInto("outbox"))) {
            for (int id = writer; id < committed.length; id += WRITERS) {
                LockSupport.parkNanos(start + id * 1_000_000_000L / RATE - System.nanoTime());
                insert.setString(1, Integer.toString(id));
                insert.setString(2, payloads.get(id % payloads.size()));
                insert.execute();
                committed[id] = System.nanoTime();
            }
            return System.nanoTime() - start;
        }
    }
}
