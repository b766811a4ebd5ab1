package io.outboxcdc.client.internal;

import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** What a tracer may see of a message. */
public record TracedMessage(String id, String topic, int partition, Function<String, Optional<String>> headers) {

    public String spanName() {
        return topic + " process";
    }

    /** The span's attributes, as OpenTelemetry's conventions for messaging name them. */
    public Map<String, String> attributes() {
        return Map.of(
                "messaging.system",
                "kafka",
                "messaging.operation.name",
                "process",
                "messaging.operation.type",
                "process",
                "messaging.destination.name",
                topic,
                "messaging.destination.partition.id",
                Integer.toString(partition),
                "messaging.message.id",
                id);
    }
}
