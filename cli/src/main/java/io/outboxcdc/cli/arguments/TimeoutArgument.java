package io.outboxcdc.cli.arguments;

import io.outboxcdc.cli.console.UsageError;
import io.outboxcdc.pipeline.kafka.KafkaClients;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

import java.time.Duration;
import java.util.Optional;
import java.util.Properties;

/** How long the health commands wait before they report Kafka or Connect as unavailable. */
public final class TimeoutArgument {

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            description =
                    "How long to wait for each response from Kafka or Kafka Connect, such as 30s (default: up to 5s).")
    private @Nullable Duration timeout;

    public Optional<Duration> value() {
        if (timeout != null
                && (timeout.compareTo(Duration.ofSeconds(1)) < 0 || timeout.compareTo(Duration.ofHours(1)) > 0)) {
            throw new UsageError("--timeout must be between 1s and 1h.");
        }
        return Optional.ofNullable(timeout);
    }

    /** Kafka client properties with this timeout, if one is given. */
    public Properties applyTo(Properties client) {
        return value().map(given -> KafkaClients.withTimeout(client, given)).orElse(client);
    }
}
