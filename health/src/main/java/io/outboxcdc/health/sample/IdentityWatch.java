package io.outboxcdc.health.sample;

import io.outboxcdc.health.sample.HealthSample.ClusterStatus;
import io.outboxcdc.health.state.ServerFacts;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.binding.ConnectorSearch;
import io.outboxcdc.pipeline.binding.FoundCluster;
import io.outboxcdc.pipeline.binding.Misdirection;
import io.outboxcdc.pipeline.binding.PipelineIdentity;
import io.outboxcdc.pipeline.binding.RecordedCluster;
import io.outboxcdc.pipeline.connect.WorkerAnswer;
import io.outboxcdc.pipeline.connect.reader.ConnectTarget;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.model.ExpectedSlot;
import io.outboxcdc.sql.internal.task.ServerIdentity;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Runs {@link PipelineIdentity} for each sample. It asks a worker or Kafka again only if the answer may have changed. Not thread-safe. */
final class IdentityWatch {

    /** Shards have the same login, and so share a question. */
    private record Login(String cluster, Map<String, String> settings, ServerIdentity own) {}

    /** A database, and whether this sample has read it. */
    private record Database(String name, boolean answers) {}

    private record Brokers(String cluster, String subject, List<String> recorded) {}

    private final Sources sources;
    private final Map<Login, RepeatedQuestion<WorkerAnswer>> servers = new HashMap<>();
    private final Map<Brokers, RepeatedQuestion<FoundCluster>> clusterIds = new HashMap<>();

    private final Map<String, Optional<RecordedCluster>> records = new HashMap<>();

    /** The keys of those maps that this sample has used. */
    private final Set<Object> used = new HashSet<>();

    private Misdirections latest = Misdirections.NONE;

    IdentityWatch(Sources sources) {
        this.sources = sources;
    }

    /** Compares each monitored slot's connector and Kafka cluster with its database. Call it once per sample. */
    Misdirections compare(Map<String, Reading<ServerFacts>> facts, Map<String, ClusterStatus> clusters) {
        servers.keySet().retainAll(used);
        clusterIds.keySet().retainAll(used);
        used.clear();
        Misdirections found = new Misdirections(new LinkedHashMap<>(), new LinkedHashMap<>());
        for (Database database : databases(facts)) {
            for (ExpectedSlot slot : sources.target(database.name()).slots()) {
                slot.connector().ifPresent(reference -> {
                    ClusterStatus cluster = Objects.requireNonNull(clusters.get(reference.cluster()));
                    Optional.ofNullable(cluster.lastKnown().get(reference.name()))
                            .flatMap(connector -> ofConnector(database, cluster, connector, false))
                            .ifPresent(wrong -> found.connectors().put(reference, wrong));
                    ofKafka(database, cluster, slot)
                            .ifPresent(wrong -> found.kafka().put(reference, wrong));
                });
            }
        }
        latest = found;
        return found;
    }

    /** The slot's connector as Connect last reported it, unless the latest comparison found it to read another database. */
    Optional<ConnectorFacts> ownConnector(ExpectedSlot slot) {
        return slot.connector()
                .filter(reference -> !latest.connectors().containsKey(reference))
                .map(reference ->
                        sources.cluster(reference.cluster()).lastKnown().get(reference.name()));
    }

    /** For a monitor that sees no pipeline: the outbox connectors that read another database of its server. */
    List<Misdirection> readersOfOtherDatabases(
            Map<String, Reading<ServerFacts>> facts, Map<String, ClusterStatus> clusters) {
        if (facts.size() != 1) {
            return List.of();
        }
        return clusters.values().stream()
                .flatMap(cluster -> cluster.lastKnown().values().stream()
                        .filter(connector -> ConnectorSearch.hasDefaultNameOrSlot(connector)
                                || connector.pipeline().routers().stream().anyMatch(router -> !router.stock()))
                        .flatMap(connector -> ofConnector(databases(facts).get(0), cluster, connector, true).stream()))
                .toList();
    }

    private static List<Database> databases(Map<String, Reading<ServerFacts>> facts) {
        return facts.entrySet().stream()
                .map(entry ->
                        new Database(entry.getKey(), entry.getValue().value().isPresent()))
                .toList();
    }

    /** {@code onlyThisServer} ignores a connector of another server, as on a Connect cluster that teams share. */
    private Optional<Misdirection> ofConnector(
            Database database, ClusterStatus cluster, ConnectorFacts connector, boolean onlyThisServer) {
        return sources.database(database.name())
                .identity()
                .filter(any -> !connector.pipeline().readsBinlog())
                .flatMap(server -> answer(database, cluster, connector, server, onlyThisServer)
                        .filter(read -> !onlyThisServer || read.started().equals(server.started()))
                        .map(read -> new WorkerAnswer(
                                connector.name(), Optional.of(read), Optional.empty(), Optional.empty()))
                        .flatMap(answer ->
                                PipelineIdentity.ofConnector(target(cluster).url(), answer, server)));
    }

    private Optional<Misdirection> ofKafka(Database database, ClusterStatus cluster, ExpectedSlot slot) {
        if (cluster.kafka().isEmpty()) {
            return Optional.empty();
        }
        if (database.answers() && used.add(slot.pipelineKey())) {
            sources.database(database.name())
                    .recordedCluster(slot)
                    .value()
                    .ifPresent(found -> records.put(slot.pipelineKey(), found));
        }
        Map<String, String> client = target(cluster).kafka();
        return records.getOrDefault(slot.pipelineKey(), Optional.empty()).flatMap(recorded -> {
            Supplier<Optional<FoundCluster>> source = () -> FoundCluster.ask(client, recorded);
            boolean reachable = cluster.kafkaFailure().isEmpty();
            // An address can come to mean another cluster.
            return ask(
                            clusterIds,
                            new Brokers(cluster.name(), recorded.subject(), recorded.ids()),
                            reachable,
                            any -> false,
                            source)
                    .flatMap(found -> PipelineIdentity.ofKafka(recorded, found, client));
        });
    }

    /** Only a refusal or a misdirection is asked about again, because each question is a login with the connector's password. */
    private Optional<ServerIdentity> answer(
            Database database, ClusterStatus cluster, ConnectorFacts connector, ServerIdentity server, boolean once) {
        Map<String, String> settings = new HashMap<>(connector.config());
        settings.keySet().removeIf(key -> !key.startsWith("database."));
        Supplier<Optional<WorkerAnswer>> source = () -> Optional.of(WorkerAnswer.ask(
                        target(cluster).client(PipelineIdentity.TIMEOUT), connector.name(), connector.config()))
                .filter(answer ->
                        answer.silence().isEmpty() && answer.loginError().isEmpty());
        Predicate<WorkerAnswer> settles = answer ->
                once || answer.ignoringReplicasOf(server).otherServer(server).isEmpty();
        // A database that cannot be read may have restarted, which changes its identity.
        boolean reachable = database.answers() && cluster.reading().value().isPresent();
        return ask(servers, new Login(cluster.name(), settings, server), reachable, settles, source)
                .flatMap(WorkerAnswer::server);
    }

    private <K, T> Optional<T> ask(
            Map<K, RepeatedQuestion<T>> questions,
            K key,
            boolean reachable,
            Predicate<T> settles,
            Supplier<Optional<T>> source) {
        used.add(key);
        if (reachable) {
            RepeatedQuestion<T> question = questions.computeIfAbsent(key, any -> new RepeatedQuestion<>(source));
            if (question.answer().filter(settles).isEmpty()) {
                question.repeatIfDue(source, sources.threads());
            }
        }
        return Optional.ofNullable(questions.get(key)).flatMap(RepeatedQuestion::answer);
    }

    private ConnectTarget target(ClusterStatus cluster) {
        return sources.cluster(cluster.name()).target();
    }

    /** The latest answer of a slow source. Only the first attempt delays a sample, and a silence keeps the earlier answer. */
    private static final class RepeatedQuestion<T> {

        private static final Duration INTERVAL = Duration.ofSeconds(30);

        private volatile Optional<T> answer;
        private CompletableFuture<?> pending = CompletableFuture.completedFuture(true);
        private long askedAt;

        RepeatedQuestion(Supplier<Optional<T>> source) {
            answer = source.get();
            askedAt = System.nanoTime();
        }

        Optional<T> answer() {
            return answer;
        }

        void repeatIfDue(Supplier<Optional<T>> source, Executor threads) {
            if (pending.isDone() && System.nanoTime() - askedAt >= INTERVAL.toNanos()) {
                askedAt = System.nanoTime();
                pending = CompletableFuture.runAsync(() -> answer = source.get().or(this::answer), threads);
            }
        }
    }
}
