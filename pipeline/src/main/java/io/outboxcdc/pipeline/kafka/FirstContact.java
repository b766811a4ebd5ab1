package io.outboxcdc.pipeline.kafka;

import io.outboxcdc.pipeline.Problem;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** A short probe, so that a command reports an unavailable Kafka quickly. */
public final class FirstContact {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private FirstContact() {}

    /** Throws {@link KafkaException} unless Kafka answers within {@link #timeout}. */
    public static void requireReachable(Map<?, ?> kafka) {
        KafkaClients.check(KafkaClients.withTimeout(kafka, timeout(kafka)));
    }

    /** Why Kafka is unavailable. It asks twice, because on a busy machine a new JVM's first TLS and SASL handshake can take the timeout. */
    public static Optional<Problem> problem(Map<?, ?> kafka) {
        for (boolean first = true; ; first = false) {
            try {
                requireReachable(kafka);
                return Optional.empty();
            } catch (KafkaException e) {
                if (!first || !(e instanceof TimeoutException) || KafkaFailure.refusesConnections(kafka)) {
                    return Optional.of(KafkaFailure.problem(KafkaClients.withTimeout(kafka, timeout(kafka)), e));
                }
            }
        }
    }

    public static Duration timeout(Map<?, ?> kafka) {
        return KafkaClients.timeout(kafka).orElse(TIMEOUT);
    }
}
