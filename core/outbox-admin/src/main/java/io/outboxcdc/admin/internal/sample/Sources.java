package io.outboxcdc.admin.internal.sample;

import io.outboxcdc.admin.connect.Poll;
import io.outboxcdc.admin.internal.read.ConnectReader;
import io.outboxcdc.admin.internal.read.ConnectTarget;
import io.outboxcdc.admin.internal.read.DatabaseTarget;
import io.outboxcdc.admin.internal.read.GroupReader;
import io.outboxcdc.admin.internal.read.KafkaReader;
import io.outboxcdc.admin.internal.read.KafkaSettings;
import io.outboxcdc.admin.internal.read.PostgresReader;
import io.outboxcdc.admin.internal.read.SlotPosition;
import io.outboxcdc.admin.internal.state.ConnectorFacts;
import io.outboxcdc.admin.internal.state.ExpectedSlot;
import io.outboxcdc.admin.internal.state.ExpectedSlot.ConnectorRef;
import io.outboxcdc.admin.internal.state.GroupLag;
import io.outboxcdc.admin.internal.state.KafkaFacts;
import io.outboxcdc.admin.internal.state.Lsn;
import io.outboxcdc.admin.internal.state.PublicationFacts;
import io.outboxcdc.admin.internal.state.Reading;
import io.outboxcdc.admin.internal.state.ServerFacts;
import io.outboxcdc.admin.kafka.KafkaCluster;
import io.outboxcdc.admin.model.Pipeline;
import io.outboxcdc.service.Daemons;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;

/** Runs the readers concurrently, so that their timeouts do not add up. */
public final class Sources implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Sources.class);

    private final Map<String, PostgresReader> databases = new LinkedHashMap<>();
    private final Map<String, ConnectTarget> targets = new LinkedHashMap<>();
    private final Map<String, ConnectReader> clusters = new LinkedHashMap<>();
    private final Map<String, KafkaReader> kafkas = new LinkedHashMap<>();
    private final Map<String, KafkaSettings> kafkaSettings = new LinkedHashMap<>();
    private final Map<String, GroupReader> groups = new LinkedHashMap<>();
    private final Map<String, Map<String, ConnectorFacts>> watched = new ConcurrentHashMap<>();
    private final Map<String, String> knownFailures = new ConcurrentHashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool(Daemons.named("slot-monitor-reader"));

    public Sources(List<DatabaseTarget> databases, List<ConnectTarget> clusters) {
        this(databases, clusters, ConnectReader.TIMEOUT);
    }

    public Sources(List<DatabaseTarget> databases, List<ConnectTarget> clusters, Duration connectTimeout) {
        databases.forEach(target -> this.databases.put(target.name(), new PostgresReader(target)));
        for (ConnectTarget target : clusters) {
            targets.put(target.name(), target);
            this.clusters.put(target.name(), new ConnectReader(target, connectTimeout));
            if (!target.kafka().isEmpty()) {
                kafkas.put(target.name(), new KafkaReader(target.kafka()));
                kafkaSettings.put(target.name(), new KafkaSettings(target.kafka(), cluster(target.name()), threads));
            }
            if (!target.groups().isEmpty()) {
                groups.put(target.name(), new GroupReader(target.kafka(), target.groups()));
            }
        }
    }

    record ClusterReading(
            ConnectTarget target,
            Reading<Map<String, ConnectorFacts>> connectors,
            Optional<Reading<Map<String, KafkaFacts>>> kafka,
            List<GroupLag> lags) {}

    Map<String, Reading<ServerFacts>> readDatabases() {
        return concurrently(databases, PostgresReader::read);
    }

    Map<String, Optional<Lsn>> readHeads() {
        return concurrently(databases, PostgresReader::head);
    }

    Optional<PublicationFacts> readPublication(ExpectedSlot slot, Pipeline pipeline) {
        return database(slot.database()).publication(slot, pipeline).value();
    }

    Optional<KafkaCluster> kafkaSettings(String cluster) {
        return Optional.ofNullable(kafkaSettings.get(cluster)).flatMap(KafkaSettings::latest);
    }

    /** False if ACLs hide them. That is a finding, and must not look like a connector that sends none. */
    boolean readsHeartbeats(ConnectorRef connector) {
        ConnectorFacts facts =
                watched.getOrDefault(connector.cluster(), Map.of()).get(connector.name());
        return facts == null
                || kafkaSettings(connector.cluster())
                        .filter(kafka -> kafka.hidesHeartbeats(Pipeline.of(facts.config())))
                        .isEmpty();
    }

    Map<String, ClusterReading> readClusters(Map<String, Map<String, SlotPosition>> slots) {
        return concurrently(targets, target -> readCluster(target, slots.getOrDefault(target.name(), Map.of())));
    }

    /** The last known topic settings, by {@link ConnectorRef#toString()}. */
    Map<String, Map<String, String>> topicSettings() {
        Map<String, Map<String, String>> settings = new HashMap<>();
        watched.forEach((cluster, connectors) -> connectors.forEach((name, facts) ->
                settings.put(new ConnectorRef(cluster, name).toString(), KafkaReader.topicSettings(facts.config()))));
        return settings;
    }

    /** Restores the saved {@link #topicSettings}, so that a restarted monitor can read Kafka while Connect is unavailable. */
    void restoreTopics(Map<String, Map<String, String>> settings) {
        for (ConnectTarget target : targets.values()) {
            Map<String, ConnectorFacts> known = new ConcurrentHashMap<>();
            for (String name : target.connectors()) {
                Optional.ofNullable(settings.get(new ConnectorRef(target.name(), name).toString()))
                        .map(config -> new ConnectorFacts(
                                name, "", "UNKNOWN", List.of(), config, Reading.unknown("not queried yet")))
                        .ifPresent(facts -> known.put(name, facts));
            }
            watched.put(target.name(), known);
        }
    }

    /** Catches unexpected errors, so that the databases are still sampled. */
    private ClusterReading readCluster(ConnectTarget target, Map<String, SlotPosition> slots) {
        try {
            return readBoth(target, slots);
        } catch (RuntimeException e) {
            LOG.warn("Failed to read {}.", target, e);
            String why = "unexpected response: " + e;
            // Report Kafka as unknown. An absent reading would mean that it is not monitored, and resolve its alerts.
            return new ClusterReading(
                    target,
                    Reading.unknown(why),
                    Optional.ofNullable(kafkas.get(target.name())).map(kafka -> Reading.unknown(why)),
                    List.of());
        }
    }

    private ClusterReading readBoth(ConnectTarget target, Map<String, SlotPosition> slots) {
        String failure = knownFailures.remove(target.name());
        GroupReader group = groups.get(target.name());
        // Read concurrently, because during a Kafka outage each reader waits for its timeout.
        CompletableFuture<List<GroupLag>> lags =
                CompletableFuture.supplyAsync(() -> group == null ? List.of() : group.read(), threads);
        Reading<Map<String, ConnectorFacts>> connectors =
                failure == null ? cluster(target.name()).read(slots) : Reading.unknown(failure);
        KafkaReader kafka = kafkas.get(target.name());
        if (kafka == null) {
            return new ClusterReading(target, connectors, Optional.empty(), List.of());
        }
        // While Connect is unavailable, the last known connectors name the topics.
        Map<String, ConnectorFacts> known =
                watched.computeIfAbsent(target.name(), unknown -> new ConcurrentHashMap<>());
        connectors.value().ifPresent(known::putAll);
        known.keySet().retainAll(target.connectors());
        Objects.requireNonNull(kafkaSettings.get(target.name()))
                .refresh(known.values().stream()
                        .map(found -> Pipeline.of(found.config()))
                        .toList());
        List<ConnectorFacts> readable = known.values().stream()
                .filter(found -> readsHeartbeats(new ConnectorRef(target.name(), found.name())))
                .toList();
        return new ClusterReading(target, connectors, Optional.of(kafka.read(readable)), lags.join());
    }

    /** Waits for the broker and topic settings that are being read. */
    public void awaitKafkaSettings(Duration atMost) {
        Poll.until(() -> kafkaSettings.values().stream().noneMatch(KafkaSettings::isReading), atMost);
    }

    /** Makes the next sample use this failure, so that it does not wait for the same timeout again. */
    public void reportFailure(String cluster, String reason) {
        knownFailures.put(cluster, reason);
    }

    public PostgresReader database(String name) {
        return Objects.requireNonNull(databases.get(name), name);
    }

    @Override
    public void close() {
        threads.shutdownNow();
        databases.values().forEach(PostgresReader::close);
        kafkas.values().forEach(KafkaReader::close);
        groups.values().forEach(GroupReader::close);
    }

    public ConnectReader cluster(String name) {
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
