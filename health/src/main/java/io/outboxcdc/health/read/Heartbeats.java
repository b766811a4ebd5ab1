package io.outboxcdc.health.read;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import org.apache.kafka.clients.consumer.ConsumerRecord;

import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The time of the newest heartbeat that was read, by the connector's name. Not thread-safe. */
final class Heartbeats {

    private static final ObjectMapper JSON = new ObjectMapper();

    private final Map<String, Instant> newest = new HashMap<>();

    /**
     * Records a heartbeat. The last record counts instead of the highest time, because a timestamp in the future would hide an
     * outage.
     */
    void add(ConsumerRecord<byte[], byte[]> record, List<String> connectors) {
        Instant beat = time(record).orElseGet(() -> Instant.ofEpochMilli(record.timestamp()));
        connectors.forEach(connector -> newest.put(connector, beat));
    }

    Optional<Instant> newest(String connector) {
        return Optional.ofNullable(newest.get(connector));
    }

    /** Debezium's {@code ts_ms}, with or without a schema around it. */
    private static Optional<Instant> time(ConsumerRecord<byte[], byte[]> record) {
        try {
            JsonNode json = JSON.readTree(record.value() == null ? new byte[0] : record.value());
            JsonNode time = json.has("payload") ? json.path("payload").path("ts_ms") : json.path("ts_ms");
            return time.canConvertToLong() && time.asLong() > 0
                    ? Optional.of(Instant.ofEpochMilli(time.asLong()))
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
