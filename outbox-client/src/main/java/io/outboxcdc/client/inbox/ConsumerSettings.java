package io.outboxcdc.client.inbox;

import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Combines the application's Kafka client settings with those that the inbox's guarantees require. */
final class ConsumerSettings {

    /** Required values. A different value from the application is an error. */
    private static final Map<String, String> FIXED = Map.of(
            ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, "false",
            ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");

    private static final List<String> DESERIALIZERS =
            List.of(ConsumerConfig.KEY_DESERIALIZER_CLASS_CONFIG, ConsumerConfig.VALUE_DESERIALIZER_CLASS_CONFIG);

    private ConsumerSettings() {}

    static List<String> problems(Map<String, Object> given) {
        List<String> problems = new ArrayList<>();
        if (!given.containsKey(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG)) {
            problems.add("bootstrap.servers is missing");
        }
        FIXED.forEach((name, value) -> {
            if (given.containsKey(name) && !value.equals(given.get(name).toString())) {
                problems.add(name + " is " + given.get(name) + "; it must be " + value);
            }
        });
        DESERIALIZERS.stream()
                .filter(given::containsKey)
                .forEach(name -> problems.add(name + " must not be set, because handlers receive bytes"));
        return problems;
    }

    /**
     * By default, the group id is the consumer's name, and a new group starts at the earliest offset. A subscription creates no
     * topic, which would get the brokers' replicas and partitions instead of the publisher's.
     */
    static Map<String, Object> forConsumer(Map<String, Object> given, String consumer) {
        Map<String, Object> settings = new HashMap<>();
        settings.put(ConsumerConfig.GROUP_ID_CONFIG, consumer);
        settings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
        settings.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, "false");
        settings.putAll(given);
        settings.putAll(FIXED);
        if (startsAtEnd(given)) {
            settings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
        }
        return settings;
    }

    /** Whether the application asks for {@code latest}, which {@link StartOffsets} implements in place of Kafka. */
    static boolean startsAtEnd(Map<String, Object> given) {
        return String.valueOf(given.get(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG))
                .strip()
                .equalsIgnoreCase("latest");
    }

    /**
     * The settings of the dead-letter producer, which is always idempotent and waits for all replicas. It inherits
     * unknown settings, since login plugins and config providers define their own. It omits consumer settings and
     * interceptors, because a consumer's interceptor does not work in a producer.
     *
     * <p>The default timeouts are short, because a pending dead letter blocks a worker. The size limit is left to the
     * broker, which has already accepted the original message, possibly compressed.
     */
    static Map<String, Object> forProducer(Map<String, Object> given) {
        Map<String, Object> settings = new HashMap<>(given);
        settings.keySet()
                .removeIf(name -> name.equals(ProducerConfig.INTERCEPTOR_CLASSES_CONFIG)
                        || (ConsumerConfig.configNames().contains(name)
                                && !ProducerConfig.configNames().contains(name)));
        settings.putIfAbsent(ProducerConfig.MAX_BLOCK_MS_CONFIG, 5_000);
        // Kafka rejects a delivery.timeout.ms below the sum of request.timeout.ms and linger.ms.
        if (!given.containsKey(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG)
                && !given.containsKey(ProducerConfig.LINGER_MS_CONFIG)) {
            settings.put(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG, 5_000);
            settings.putIfAbsent(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, 10_000);
        }
        settings.putIfAbsent(ProducerConfig.MAX_REQUEST_SIZE_CONFIG, Integer.MAX_VALUE);
        settings.putIfAbsent(ProducerConfig.BUFFER_MEMORY_CONFIG, Integer.MAX_VALUE);
        settings.putIfAbsent(ProducerConfig.COMPRESSION_TYPE_CONFIG, "gzip");
        settings.put(ProducerConfig.ACKS_CONFIG, "all");
        settings.put(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, "true");
        return settings;
    }
}
