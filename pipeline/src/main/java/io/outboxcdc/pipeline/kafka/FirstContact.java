package io.outboxcdc.pipeline.kafka;

import org.apache.kafka.common.KafkaException;

import java.time.Duration;
import java.util.Map;

/** A short probe, so that a command reports an unavailable Kafka quickly. */
public final class FirstContact {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private FirstContact() {}

    /** Throws {@link KafkaException} unless Kafka answers within {@link #timeout}. */
    public static void requireReachable(Map<?, ?> kafka) {
        KafkaClients.check(KafkaClients.withTimeout(kafka, timeout(kafka)));
    }

    public static Duration timeout(Map<?, ?> kafka) {
        return KafkaClients.timeout(kafka).orElse(TIMEOUT);
    }
}
