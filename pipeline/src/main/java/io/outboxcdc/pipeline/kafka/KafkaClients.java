package io.outboxcdc.pipeline.kafka;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.slf4j.LoggerFactory;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Creates consumers that read committed records and leave no trace in the cluster. */
public final class KafkaClients {

    /** Kafka's default of a minute is too long for an operator to wait. */
    public static final Duration TIMEOUT = Duration.ofSeconds(20);

    private KafkaClients() {}

    /** Loads what a JVM's first client needs in the background, so that a command can ask Connect and the database meanwhile. */
    public static void preload() {
        // SLF4J prints a warning if a second thread uses it while it initializes.
        LoggerFactory.getILoggerFactory();
        Thread.ofPlatform().daemon().start(() -> {
            var _ = List.of(
                    ConsumerConfig.configNames(),
                    ApiKeys.FETCH,
                    Errors.NONE,
                    ManagementFactory.getPlatformMBeanServer());
        });
    }

    public static Properties settings(Map<?, ?> client) {
        Properties settings = new Properties();
        settings.putAll(client);
        settings.remove(ConsumerConfig.GROUP_ID_CONFIG);
        settings.remove(ConsumerConfig.INTERCEPTOR_CLASSES_CONFIG);
        settings.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
        settings.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, "false");
        settings.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, "false");
        settings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
        settings.putIfAbsent(ConsumerConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, Long.toString(TIMEOUT.toMillis()));
        settings.putIfAbsent(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, "50");
        // Registering each partition's metrics with JMX and for telemetry costs more CPU than a short read.
        settings.putIfAbsent(ConsumerConfig.METRIC_REPORTER_CLASSES_CONFIG, "");
        settings.putIfAbsent(ConsumerConfig.ENABLE_METRICS_PUSH_CONFIG, "false");
        return settings;
    }

    /** The user's {@code default.api.timeout.ms}, if it is set and valid. */
    public static Optional<Duration> timeout(Map<?, ?> client) {
        return Optional.ofNullable(client.get(ConsumerConfig.DEFAULT_API_TIMEOUT_MS_CONFIG))
                .map(value -> value.toString().strip())
                .filter(millis -> millis.matches("[1-9]\\d{0,8}"))
                .map(millis -> Duration.ofMillis(Long.parseLong(millis)));
    }

    /** A copy whose calls and single requests both have this timeout. */
    public static Properties withTimeout(Map<?, ?> client, Duration timeout) {
        Properties settings = new Properties();
        settings.putAll(client);
        settings.put(ConsumerConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, Long.toString(timeout.toMillis()));
        settings.put(ConsumerConfig.REQUEST_TIMEOUT_MS_CONFIG, Long.toString(timeout.toMillis()));
        return settings;
    }

    /** Throws {@link KafkaException} unless Kafka answers in time. */
    public static void check(Properties client) {
        try (KafkaConsumer<byte[], byte[]> consumer = consumer(settings(client))) {
            KafkaFailure.requireReachableLeaders(client, topics(consumer));
        }
    }

    public static KafkaConsumer<byte[], byte[]> consumer(Properties settings) {
        return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    /** The partitions of the matching topics, except those that ACLs hide. */
    public static List<TopicPartition> partitions(KafkaConsumer<?, ?> consumer, Predicate<String> topics) {
        return topics(consumer).entrySet().stream()
                .filter(topic -> topics.test(topic.getKey()))
                .flatMap(topic -> topic.getValue().stream())
                .map(each -> new TopicPartition(each.topic(), each.partition()))
                .toList();
    }

    static Map<String, List<PartitionInfo>> topics(KafkaConsumer<?, ?> consumer) {
        try {
            return consumer.listTopics();
        } catch (OutOfMemoryError e) {
            // The client takes the first bytes of any response for a length, and allocates that much.
            throw new KafkaException("the server is not a Kafka broker, or requires TLS (--kafka-config)", e);
        }
    }

    /** The first record at or after a time, for each partition that has one. */
    public static Map<TopicPartition, OffsetAndTimestamp> firstSince(
            KafkaConsumer<?, ?> consumer, Collection<TopicPartition> partitions, long millis) {
        Map<TopicPartition, OffsetAndTimestamp> found = new HashMap<>(consumer.offsetsForTimes(
                partitions.stream().collect(Collectors.toMap(each -> each, each -> Math.max(0, millis)))));
        found.values().removeIf(Objects::isNull);
        return found;
    }

    /** Names the brokers, the cause and any remedy. */
    public static String failure(Map<?, ?> client, KafkaException e) {
        return KafkaFailure.problem(client, e).message();
    }

    /** The settings by name, without those that cannot be read for any reason. */
    public static Map<String, Config> configs(Admin admin, ConfigResource.Type type, Collection<String> names)
            throws InterruptedException {
        return configs(admin, type, names, failure -> true);
    }

    /**
     * The settings by name, without the topics that do not exist or that ACLs deny. Any other failure may be transient, and is
     * thrown as a {@link KafkaException}, because unknown settings can excuse an absent record.
     */
    public static Map<String, Config> permittedTopicConfigs(Admin admin, Collection<String> names)
            throws InterruptedException {
        return configs(
                admin,
                ConfigResource.Type.TOPIC,
                names,
                failure -> failure.getCause() instanceof AuthorizationException
                        || failure.getCause() instanceof UnknownTopicOrPartitionException
                        || failure.getCause() instanceof UnsupportedVersionException);
    }

    private static Map<String, Config> configs(
            Admin admin, ConfigResource.Type type, Collection<String> names, Predicate<ExecutionException> tolerated)
            throws InterruptedException {
        List<ConfigResource> resources =
                names.stream().map(name -> new ConfigResource(type, name)).toList();
        Map<String, Config> configs = new HashMap<>();
        for (Map.Entry<ConfigResource, KafkaFuture<Config>> request :
                admin.describeConfigs(resources).values().entrySet()) {
            String name = request.getKey().name();
            try {
                configs.put(name, request.getValue().get());
            } catch (ExecutionException e) {
                if (!tolerated.test(e)) {
                    throw new KafkaException(
                            "the request for the settings of " + name + " failed: " + e.getMessage(), e);
                }
            }
        }
        return configs;
    }

    /** Empty if the request fails. */
    public static <T> Optional<T> answer(KafkaFuture<T> request) throws InterruptedException {
        try {
            return Optional.of(request.get());
        } catch (ExecutionException refused) {
            return Optional.empty();
        }
    }
}
