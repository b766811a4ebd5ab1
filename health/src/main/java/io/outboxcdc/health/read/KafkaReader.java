package io.outboxcdc.health.read;

import io.outboxcdc.health.state.KafkaFacts;
import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.connect.reader.ConnectorFacts;
import io.outboxcdc.pipeline.kafka.KafkaClients;
import io.outboxcdc.pipeline.kafka.KafkaFailure;
import io.outboxcdc.pipeline.model.Destination;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.sql.internal.task.LetterOrigin;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Follows committed heartbeats and dead letters, without a consumer group. Not thread-safe. */
public final class KafkaReader implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(KafkaReader.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration POLL = Duration.ofMillis(200);
    private static final int MAX_POLLS = 20;
    private static final Pattern TOPIC_SETTING = Pattern.compile(
            "topic\\.(delimiter|heartbeat\\.name)|topic\\.(heartbeat\\.)?prefix|transforms(\\.[^.]+\\.(type|dead\\.letter\\.topic"
                    + "|predicate|negate|(topic\\.)?(regex|replacement|format)))?|predicates\\.[^.]+\\.(type|pattern|name)|connector\\.class");

    private final Duration timeout;
    private final Properties settings = new Properties();
    private final Map<TopicPartition, List<String>> connectorsOf = new HashMap<>();
    private final Heartbeats heartbeats = new Heartbeats();
    private final DeadLetters deadLetters = new DeadLetters();
    private final Set<TopicPartition> heartbeatPartitions = new HashSet<>();
    /** Where to resume after a topic was unavailable. */
    private final Map<TopicPartition, Long> next = new HashMap<>();

    /** The topics of the latest listing, if none of their leaders accepted a connection. */
    private Map<String, List<PartitionInfo>> unreachable = Map.of();

    private @Nullable Consumer<byte[], byte[]> consumer;
    private boolean first = true;
    private int failures;
    private String lastWarning = "";

    public KafkaReader(Map<String, String> kafka) {
        timeout = KafkaClients.timeout(kafka).orElse(TIMEOUT);
        settings.putAll(KafkaClients.settings(KafkaClients.withTimeout(kafka, timeout)));
        settings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "latest");
        settings.put(ConsumerConfig.CLIENT_ID_CONFIG, PostgresReader.APPLICATION_NAME);
        settings.put(ConsumerConfig.RECONNECT_BACKOFF_MAX_MS_CONFIG, "5000");
    }

    KafkaReader(Consumer<byte[], byte[]> consumer) {
        this.consumer = consumer;
        this.timeout = TIMEOUT;
    }

    /** Cumulative facts by connector name. {@code origins} has each connector's {@link LetterOrigin}, where it is known. */
    public Reading<Map<String, KafkaFacts>> read(List<ConnectorFacts> connectors, Map<String, String> origins) {
        try {
            if (consumer == null) {
                consumer = KafkaClients.consumer(settings);
            }
            assign(consumer, connectors);
            poll(consumer, origins);
        } catch (KafkaException e) {
            Problem failure = KafkaFailure.problem(settings, e);
            warnOnce(failure.message());
            return Reading.failed(failure);
        }
        failures = 0;
        lastWarning = "";
        Instant now = Instant.now();
        return Reading.known(connectors.stream()
                .collect(Collectors.toMap(
                        ConnectorFacts::name,
                        connector -> new KafkaFacts(
                                heartbeats.newest(connector.name()),
                                deadLetters.count(connector.name()),
                                deadLetters.recent(connector.name(), now)))));
    }

    /** Logs each reason once. Skips the first failure, which is common at startup. */
    private void warnOnce(String failure) {
        failures++;
        if (failures > 1 && !failure.equals(lastWarning)) {
            LOG.warn("Cannot read heartbeats and dead letters. {}", failure);
            lastWarning = failure;
        }
    }

    @Override
    public void close() {
        if (consumer != null) {
            consumer.close(CloseOptions.timeout(Duration.ofMillis(500)));
        }
    }

    /** The settings that name the topics to read. None is a secret. */
    public static Map<String, String> topicSettings(Map<String, String> config) {
        return config.entrySet().stream()
                .filter(entry -> TOPIC_SETTING.matcher(entry.getKey()).matches())
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    /** Assigns the partitions to read. Topics may be created at their first write, so each sample lists them. */
    private void assign(Consumer<byte[], byte[]> open, List<ConnectorFacts> connectors) {
        Map<TopicPartition, List<String>> wanted = new HashMap<>();
        Set<TopicPartition> ofHeartbeats = new HashSet<>();
        Map<String, List<PartitionInfo>> topics = listTopics(open);
        for (ConnectorFacts connector : connectors) {
            String heartbeat = connector.pipeline().heartbeatTopic().orElse("");
            boolean counted =
                    Shard.of(connector.name()).follows(connectors.stream().map(ConnectorFacts::name));
            List<String> names =
                    new ArrayList<>(counted ? List.of() : connector.pipeline().deadLetterTopics());
            names.add(heartbeat);
            for (String name : topics.keySet().stream()
                    .filter(topic -> Destination.matches(names, topic))
                    .toList()) {
                for (var partition : topics.getOrDefault(name, List.of())) {
                    TopicPartition one = new TopicPartition(name, partition.partition());
                    // Connectors share the default dead-letter topic.
                    wanted.computeIfAbsent(one, unknown -> new ArrayList<>()).add(connector.name());
                    if (Destination.matches(List.of(heartbeat), name)) {
                        ofHeartbeats.add(one);
                    }
                }
            }
        }
        Set<TopicPartition> added = new HashSet<>(wanted.keySet());
        added.removeAll(connectorsOf.keySet());
        if (wanted.equals(connectorsOf)) {
            first &= connectors.isEmpty();
            return;
        }
        open.assign(wanted.keySet());
        seekNewPartitions(open, added, ofHeartbeats);
        first = false;
        connectorsOf.clear();
        connectorsOf.putAll(wanted);
        heartbeatPartitions.clear();
        heartbeatPartitions.addAll(ofHeartbeats);
    }

    /** A client that cannot reach the brokers times out until it returns to the bootstrap address. Both have the same cause. */
    private Map<String, List<PartitionInfo>> listTopics(Consumer<byte[], byte[]> open) {
        Map<String, List<PartitionInfo>> topics;
        try {
            topics = open.listTopics(timeout);
        } catch (TimeoutException e) {
            KafkaFailure.requireReachableLeaders(settings, unreachable);
            throw e;
        }
        if (first || failures > 0) {
            unreachable = topics;
            KafkaFailure.requireReachableLeaders(settings, topics);
            unreachable = Map.of();
        }
        return topics;
    }

    /**
     * Sets where reading starts: just before the end for heartbeats, and ten minutes back for dead letters, to cover a restart of
     * the monitor. A dead-letter topic that appears later is read from its beginning, or from where reading stopped.
     */
    private void seekNewPartitions(
            Consumer<byte[], byte[]> open, Set<TopicPartition> added, Set<TopicPartition> ofHeartbeats) {
        Map<TopicPartition, Long> ends = open.endOffsets(added, timeout);
        Map<TopicPartition, Long> begins = open.beginningOffsets(added, timeout);
        long recently = System.currentTimeMillis() - KafkaFacts.RECENTLY.toMillis();
        Map<TopicPartition, OffsetAndTimestamp> recent = open.offsetsForTimes(
                added.stream().collect(Collectors.toMap(Function.identity(), one -> recently)), timeout);
        long back = 20;
        for (TopicPartition one : added) {
            long end = ends.getOrDefault(one, 0L);
            long begin = begins.getOrDefault(one, 0L);
            long from = next.getOrDefault(one, -1L);
            if (ofHeartbeats.contains(one)) {
                from = Math.max(begin, end - back);
            } else if (from < begin || from > end) {
                from = begin;
                if (first) {
                    OffsetAndTimestamp found = recent.get(one);
                    from = found == null ? end : found.offset();
                    deadLetters.firstSeen(one, end);
                }
            }
            open.seek(one, from);
            next.put(one, from);
        }
    }

    private void poll(Consumer<byte[], byte[]> open, Map<String, String> origins) {
        if (connectorsOf.isEmpty()) {
            return;
        }
        for (int i = 0; i < MAX_POLLS; i++) {
            var records = open.poll(POLL);
            if (records.isEmpty()) {
                return;
            }
            records.forEach(record -> take(record, origins));
        }
    }

    private void take(ConsumerRecord<byte[], byte[]> record, Map<String, String> origins) {
        TopicPartition from = new TopicPartition(record.topic(), record.partition());
        List<String> connectors = connectorsOf.getOrDefault(from, List.of());
        if (!heartbeatPartitions.contains(from)) {
            next.put(from, record.offset() + 1);
            deadLetters.add(record, DeadLetters.possibleAuthors(record, connectors, origins), Instant.now());
            return;
        }
        heartbeats.add(record, connectors);
    }
}
