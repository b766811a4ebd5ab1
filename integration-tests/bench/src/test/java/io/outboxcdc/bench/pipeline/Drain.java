package io.outboxcdc.bench.pipeline;

import java.sql.SQLException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/** Times a backlog from the first row read to the last event consumed, which leaves out the connector's startup. */
final class Drain {

    private Drain() {}

    static Map<Figure, Double> measure(Trial trial, BenchCluster cluster) throws SQLException {
        NavigableMap<Long, Duration> cpuAt = new TreeMap<>();
        Duration brokersBefore = cluster.cpu();
        trial.receive(
                trial.backlog(),
                id -> {},
                () -> trial.cpu().ifPresent(used -> cpuAt.put(System.currentTimeMillis(), used)));
        long start = trial.feed().firstReadMillis();
        Map<Figure, Double> figures = new EnumMap<>(Figure.class);
        figures.put(
                Figure.EVENTS_PER_SECOND, trial.backlog() * 1000.0 / Math.max(1, System.currentTimeMillis() - start));
        trial.cpu().ifPresent(used -> {
            Duration before = Objects.requireNonNullElse(cpuAt.floorEntry(start), cpuAt.firstEntry())
                    .getValue();
            figures.put(Figure.CPU_SECONDS_PER_MILLION, used.minus(before).toMillis() * 1000.0 / trial.backlog());
        });
        figures.put(
                Figure.BROKER_CPU_SECONDS_PER_MILLION,
                cluster.cpu().minus(brokersBefore).toMillis() * 1000.0 / trial.backlog());
        trial.database()
                .walSenderCpuMillis()
                .ifPresent(millis ->
                        figures.put(Figure.WAL_SENDER_CPU_SECONDS_PER_MILLION, millis * 1000 / trial.backlog()));
        return figures;
    }
}
