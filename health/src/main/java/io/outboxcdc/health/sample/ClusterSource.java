package io.outboxcdc.health.sample;

import io.outboxcdc.health.read.KafkaReader;
import io.outboxcdc.health.read.KafkaSettings;
import io.outboxcdc.health.sample.HealthSample.ClusterStatus;
import io.outboxcdc.health.state.KafkaFacts;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.check.Facts;
import io.outboxcdc.pipeline.connect.ReportedState;
import io.outboxcdc.pipeline.connect.reader.ConnectReader;
import io.outboxcdc.pipeline.connect.reader.ConnectTarget;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.connect.reader.SlotPosition;
import io.outboxcdc.pipeline.kafka.GroupLag;
import io.outboxcdc.pipeline.kafka.GroupReader;
import io.outboxcdc.pipeline.model.ExpectedSlot.ConnectorRef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;

/** Reads one Connect cluster and its Kafka cluster, and remembers the connectors for when Connect is unavailable. */
final class ClusterSource implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterSource.class);

    private final ConnectTarget target;
    private final ExecutorService threads;
    private final ConnectReader connect;
    private final KafkaReader kafka;
    private final KafkaSettings settings;
    private final GroupReader groups;

    /** The monitored connectors as last seen, even by an earlier run. They name the topics to read. */
    private final Map<String, ConnectorFacts> watched = new ConcurrentHashMap<>();

    private Optional<Map<String, ConnectorFacts>> lastAnswer = Optional.empty();
    private Optional<String> knownFailure = Optional.empty();

    ClusterSource(ConnectTarget target, Duration connectTimeout, ExecutorService threads) {
        this.target = target;
        this.threads = threads;
        this.connect = new ConnectReader(target, connectTimeout);
        this.kafka = new KafkaReader(target.kafka());
        this.settings = new KafkaSettings(target.kafka(), connect, threads);
        this.groups = new GroupReader(target.kafka(), target.groups());
    }

    /** Catches unexpected errors, so that the databases are still sampled. The maps are by connector name. */
    ClusterStatus read(Map<String, SlotPosition> slots, Map<String, String> origins) {
        try {
            // Read concurrently, because during a Kafka outage each reader waits for its timeout.
            CompletableFuture<List<GroupLag>> lags = CompletableFuture.supplyAsync(groups::read, threads);
            Reading<Map<String, ConnectorFacts>> connectors = knownFailure.isEmpty()
                    ? connect.read(slots).map(all -> target.admission().filter(all, target.connectors()))
                    : Reading.unknown(knownFailure.get());
            knownFailure = Optional.empty();
            return status(connectors, readKafka(connectors, origins), lags.join());
        } catch (RuntimeException e) {
            LOG.warn("Failed to read {}.", target, e);
            String why = "unexpected response: " + e;
            // Report Kafka as unknown. An absent reading would mean that it is not monitored, and resolve its alerts.
            return status(Reading.unknown(why), Reading.unknown(why), List.of());
        }
    }

    private ClusterStatus status(
            Reading<Map<String, ConnectorFacts>> connectors,
            Reading<Map<String, KafkaFacts>> topics,
            List<GroupLag> lags) {
        lastAnswer = connectors.value().or(() -> lastAnswer);
        return new ClusterStatus(
                target.name(),
                connectors,
                lastKnown(),
                target.connectors().stream().sorted().toList(),
                target.kafka().isEmpty() ? Optional.empty() : Optional.of(topics),
                lags);
    }

    private Reading<Map<String, KafkaFacts>> readKafka(
            Reading<Map<String, ConnectorFacts>> connectors, Map<String, String> origins) {
        if (target.kafka().isEmpty()) {
            return Reading.unknown("not monitored");
        }
        connectors.value().ifPresent(watched::putAll);
        watched.keySet().retainAll(target.connectors());
        settings.refresh(watched.values().stream().map(ConnectorFacts::pipeline).toList());
        return kafka.read(
                watched.values().stream()
                        .filter(found -> readsHeartbeats(found.name()))
                        .toList(),
                origins);
    }

    /** False if ACLs hide them. That is a finding, and must not look like a connector that sends none. */
    boolean readsHeartbeats(String connector) {
        ConnectorFacts facts = watched.get(connector);
        return facts == null
                || settings.latest()
                        .filter(brokers -> brokers.hidesHeartbeats(facts.pipeline()))
                        .isEmpty();
    }

    boolean hasAnswered() {
        return lastAnswer.isPresent();
    }

    Map<String, ConnectorFacts> lastKnown() {
        return lastAnswer.orElse(Map.of());
    }

    /** What the checks need to know about a connector's surroundings. */
    Facts facts(String connector) {
        List<ConnectorFacts> all = List.copyOf(lastKnown().values());
        return new Facts(connector, all, Optional.empty(), settings.latest());
    }

    /** Adds the settings that name each connector's topics, by {@link ConnectorRef#toString()}. */
    void saveTopics(Map<String, Map<String, String>> saved) {
        watched.forEach((name, facts) -> saved.put(
                key(name), KafkaReader.topicSettings(facts.pipeline().settings().raw())));
    }

    /** Lets a restarted monitor read Kafka while Connect is unavailable. */
    void restoreTopics(Map<String, Map<String, String>> saved) {
        for (String name : target.connectors()) {
            Map<String, String> config = saved.get(key(name));
            if (config != null) {
                watched.put(
                        name,
                        new ConnectorFacts(name, "", ReportedState.ABSENT, config, Reading.unknown("not queried yet")));
            }
        }
    }

    private String key(String connector) {
        return new ConnectorRef(target.name(), connector).toString();
    }

    void reportFailure(String reason) {
        knownFailure = Optional.of(reason);
    }

    boolean isReadingSettings() {
        return settings.isReading();
    }

    ConnectTarget target() {
        return target;
    }

    @Override
    public void close() {
        kafka.close();
        groups.close();
    }
}
