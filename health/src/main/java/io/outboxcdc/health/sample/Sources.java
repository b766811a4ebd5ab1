package io.outboxcdc.health.sample;

import io.outboxcdc.health.read.DatabaseTarget;
import io.outboxcdc.health.read.PostgresReader;
import io.outboxcdc.health.sample.HealthSample.ClusterStatus;
import io.outboxcdc.health.state.ServerFacts;
import io.outboxcdc.pipeline.Poll;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.connect.reader.ConnectReader;
import io.outboxcdc.pipeline.connect.reader.ConnectTarget;
import io.outboxcdc.pipeline.connect.reader.SlotPosition;
import io.outboxcdc.service.Daemons;
import io.outboxcdc.sql.internal.task.Lsn;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;

/** Runs the readers concurrently, so that their timeouts do not add up. */
public final class Sources implements AutoCloseable {

    private final Map<String, PostgresReader> databases = new LinkedHashMap<>();
    private final Map<String, ClusterSource> clusters = new LinkedHashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool(Daemons.named("slot-monitor-reader"));
    private boolean yields;

    public Sources(List<DatabaseTarget> databases, List<ConnectTarget> clusters) {
        this(databases, clusters, ConnectReader.TIMEOUT);
    }

    public Sources(List<DatabaseTarget> databases, List<ConnectTarget> clusters, Duration connectTimeout) {
        databases.forEach(target -> this.databases.put(target.name(), new PostgresReader(target)));
        clusters.forEach(
                target -> this.clusters.put(target.name(), new ClusterSource(target, connectTimeout, threads)));
    }

    Map<String, Reading<ServerFacts>> readDatabases() {
        return concurrently(databases, PostgresReader::read);
    }

    /** Reads the end of each database's WAL, unless it is {@code known}. */
    Map<String, Optional<Lsn>> readHeads(Function<String, Optional<Lsn>> known) {
        return concurrently(
                databases, reader -> known.apply(reader.target().name()).or(reader::head));
    }

    /** {@code slots} has the slots' positions, and {@code origins} their databases, by cluster and connector name. */
    Map<String, ClusterStatus> readClusters(
            Map<String, Map<String, SlotPosition>> slots, Map<String, Map<String, String>> origins) {
        return concurrently(
                clusters,
                cluster -> cluster.read(
                        slots.getOrDefault(cluster.target().name(), Map.of()),
                        origins.getOrDefault(cluster.target().name(), Map.of())));
    }

    ExecutorService threads() {
        return threads;
    }

    Collection<ClusterSource> clusters() {
        return clusters.values();
    }

    /** Waits for the broker and topic settings that are being read. */
    public void awaitKafkaSettings(Duration atMost) {
        Poll.until(() -> clusters().stream().noneMatch(ClusterSource::isReadingSettings), atMost);
    }

    /** Makes the next sample use this failure, so that it does not wait for the same timeout again. */
    public void reportFailure(String cluster, String reason) {
        cluster(cluster).reportFailure(reason);
    }

    /** From now on, samples omit the slots that were only found on the server, while another monitor watches them as its own. */
    public void yieldToOtherMonitors() {
        yields = true;
    }

    boolean yields() {
        return yields;
    }

    public PostgresReader database(String name) {
        return Objects.requireNonNull(databases.get(name), name);
    }

    @Override
    public void close() {
        threads.shutdownNow();
        databases.values().forEach(PostgresReader::close);
        clusters().forEach(ClusterSource::close);
    }

    public ConnectClient connect(String cluster) {
        return cluster(cluster).target().client(ConnectReader.TIMEOUT);
    }

    DatabaseTarget target(String database) {
        return database(database).target();
    }

    ClusterSource cluster(String name) {
        return Objects.requireNonNull(clusters.get(name), name);
    }

    private <S, R> Map<String, R> concurrently(Map<String, S> sources, Function<S, R> read) {
        Map<String, CompletableFuture<R>> running = new LinkedHashMap<>();
        sources.forEach(
                (name, source) -> running.put(name, CompletableFuture.supplyAsync(() -> read.apply(source), threads)));
        Map<String, R> results = new LinkedHashMap<>();
        running.forEach((name, result) -> results.put(name, result.join()));
        return results;
    }
}
