package io.outboxcdc.cli.topics;

import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.Deserializer;

import java.util.Properties;

/** How commands read topics: on their own, without a group, and without a trace in the cluster. */
public final class TopicReading {

    /** Kafka's own default is a minute, in which nothing is seen. */
    private static final String PATIENCE_MILLIS = "20000";

    private TopicReading() {}

    /** The given properties of a client, with what such a reader needs. */
    public static Properties settings(Properties client) {
        Properties settings = new Properties();
        settings.putAll(client);
        settings.remove(ConsumerConfig.GROUP_ID_CONFIG);
        settings.remove(ConsumerConfig.INTERCEPTOR_CLASSES_CONFIG);
        settings.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
        settings.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, "false");
        settings.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, "false");
        settings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
        settings.putIfAbsent(ConsumerConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, PATIENCE_MILLIS);
        return settings;
    }

    /**
     * Returns when Kafka answers.
     *
     * @throws KafkaException when Kafka does not answer within 20 seconds, or refuses
     */
    public static void check(Properties client) {
        Deserializer<byte[]> bytes = new ByteArrayDeserializer();
        try (KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(settings(client), bytes, bytes)) {
            consumer.listTopics();
        } catch (OutOfMemoryError e) {
            throw noBroker(e);
        }
    }

    /**
     * What the first answer has meant when there was no memory for it: the client takes the first bytes of any answer for the
     * length of a message, and makes room for that.
     */
    public static KafkaException noBroker(OutOfMemoryError e) {
        return new KafkaException("the server is not a Kafka broker, or requires TLS (--kafka-config)", e);
    }

    /** A sentence for a person whose Kafka does not answer or refuses. */
    public static String failure(Properties client, KafkaException e) {
        Throwable cause = e.getCause() instanceof KafkaException ? e.getCause() : e;
        return "Kafka cannot be read at %s: %s"
                .formatted(client.getProperty(ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG), cause.getMessage());
    }
}
