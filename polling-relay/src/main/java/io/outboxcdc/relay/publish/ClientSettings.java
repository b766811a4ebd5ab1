package io.outboxcdc.relay.publish;

import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.RoundRobinPartitioner;
import org.apache.kafka.common.compress.Compression;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The settings of the relay's Kafka clients: its defaults, the user's overrides, and fixed values.
 *
 * @param given the user's settings
 */
public record ClientSettings(Map<String, String> given) {

    /** Other values could lose, duplicate, delay or reorder events. */
    private static final Map<String, String> FIXED = Map.of(
            ProducerConfig.ACKS_CONFIG, "all",
            ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, "true",
            // Lingering only adds latency, because the relay sends a whole batch and then waits for it.
            ProducerConfig.LINGER_MS_CONFIG, "0",
            // As in Kafka Connect. With several requests in flight, a new partition can reject the first and accept the
            // second.
            ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION, "1");

    /** The size from which the producer's batches grow. */
    static final long BATCH_BYTES = 65_536;

    private static final Map<String, String> DEFAULTS = Map.of(
            ProducerConfig.COMPRESSION_TYPE_CONFIG,
            "lz4",
            ProducerConfig.BATCH_SIZE_CONFIG,
            String.valueOf(BATCH_BYTES),
            // The operating system sizes it. Kafka's 128 kB would limit the bytes per round trip.
            ProducerConfig.SEND_BUFFER_CONFIG,
            "-1",
            ProducerConfig.MAX_REQUEST_SIZE_CONFIG,
            "1048576",
            ProducerConfig.TRANSACTION_TIMEOUT_CONFIG,
            "10000");

    /**
     * The producer's default {@code buffer.memory}, unless the user sets {@code batch.size} or {@code max.request.size}. It
     * limits a shard to 256 open batches, each of which also has 128 kB of lz4 blocks.
     */
    private static final String BUFFER_BYTES = "16777216";

    public ClientSettings {
        given = Map.copyOf(given);
    }

    /** The settings that the user must not set. */
    public static Set<String> reserved() {
        Set<String> reserved = new TreeSet<>(FIXED.keySet());
        reserved.addAll(Set.of(
                ProducerConfig.TRANSACTIONAL_ID_CONFIG,
                ProducerConfig.KEY_SERIALIZER_CLASS_CONFIG,
                ProducerConfig.VALUE_SERIALIZER_CLASS_CONFIG));
        return reserved;
    }

    Map<String, Object> transactionalProducer(String id) {
        Map<String, Object> settings = producer(id);
        settings.put(ProducerConfig.TRANSACTIONAL_ID_CONFIG, id);
        return settings;
    }

    Map<String, Object> producer(String clientId) {
        Map<String, Object> settings = new TreeMap<>(DEFAULTS);
        if (!given.containsKey(ProducerConfig.MAX_REQUEST_SIZE_CONFIG)
                && !given.containsKey(ProducerConfig.BATCH_SIZE_CONFIG)) {
            settings.put(ProducerConfig.BUFFER_MEMORY_CONFIG, BUFFER_BYTES);
        }
        settings.putAll(given);
        settings.putAll(FIXED);
        settings.put(ProducerConfig.CLIENT_ID_CONFIG, clientId);
        return settings;
    }

    /** Whether the producer is known to choose partitions without regard to the key. */
    public boolean ignoresKeys() {
        String partitioner =
                given.getOrDefault(ProducerConfig.PARTITIONER_CLASS_CONFIG, "").strip();
        String ignore = given.getOrDefault(ProducerConfig.PARTITIONER_IGNORE_KEYS_CONFIG, "")
                .strip();
        return partitioner.isEmpty()
                ? Boolean.parseBoolean(ignore)
                : partitioner.equals(RoundRobinPartitioner.class.getName());
    }

    /** How long to wait for a batch's acknowledgements. It exceeds the time after which Kafka aborts an open transaction. */
    Duration sendTimeout() {
        Object millis = producer("").get(ProducerConfig.TRANSACTION_TIMEOUT_CONFIG);
        return Duration.ofMillis(Long.parseLong(String.valueOf(millis))).multipliedBy(2);
    }

    /** The producer's codec, or none if only the producer can resolve the setting. */
    Compression compression() {
        String type = String.valueOf(producer("").get(ProducerConfig.COMPRESSION_TYPE_CONFIG));
        return type.contains("${")
                ? Compression.NONE
                : Compression.of(type.strip()).build();
    }

    Map<String, Object> consumer(String group) {
        Map<String, Object> settings = only(ConsumerConfig.configNames());
        settings.put(ConsumerConfig.GROUP_ID_CONFIG, group);
        settings.put(ConsumerConfig.CLIENT_ID_CONFIG, group);
        settings.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, "false");
        // With read_committed, fetching the group's offset waits for a transaction that is still completing.
        settings.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
        return settings;
    }

    /** The settings of the admin client. */
    public Map<String, Object> admin() {
        return only(AdminClientConfig.configNames());
    }

    /**
     * The user's settings for the client that defines {@code names}, without those of other Kafka clients. Unknown settings are
     * kept, since login plugins and config providers define their own.
     */
    private Map<String, Object> only(Set<String> names) {
        Map<String, Object> settings = new HashMap<>(given);
        settings.keySet()
                .removeIf(name -> !names.contains(name)
                        && (ProducerConfig.configNames().contains(name)
                                || ConsumerConfig.configNames().contains(name)));
        return settings;
    }
}
