package io.outboxcdc.bench.pipeline;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.pipeline.connect.file.ShippedConnector;
import io.outboxcdc.pipeline.model.Pipeline;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The configurations of the contenders that run on Kafka Connect. All deliver the same headers. */
final class ConnectorConfigs {

    /** Has every column, like a publication that Debezium creates. */
    static final String STOCK_PUBLICATION = "stock";

    /** The record size above which an event becomes a dead letter in {@link Scenario#HELD}. */
    static final int HELD_RECORD_BYTES = 20_000;

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String STRINGS = "org.apache.kafka.connect.storage.StringConverter";

    private static final String COMPRESSION = "producer.override.compression.type";

    /** Makes Debezium fast. A byte limit on its queue would slow it down. */
    private static final Map<String, String> TUNING = Map.ofEntries(
            Map.entry("max.batch.size", "8192"),
            Map.entry("max.queue.size", "32768"),
            Map.entry("poll.interval.ms", "5"),
            Map.entry("extended.headers.enabled", "false"),
            Map.entry("key.converter", STRINGS),
            Map.entry("value.converter", STRINGS),
            Map.entry("header.converter", STRINGS),
            Map.entry("producer.override.linger.ms", "5"),
            Map.entry("producer.override.enable.idempotence", "true"),
            Map.entry("producer.override.max.in.flight.requests.per.connection", "5"),
            Map.entry("producer.override.send.buffer.bytes", "-1"));

    private static final Map<String, String> TUNING_FOR_TRANSACTIONS =
            Map.of("max.batch.size", "16384", "producer.override.linger.ms", "50");

    /** What stock Debezium needs from the shipped file to read the same table. */
    private static final List<String> SHARED = List.of(
            "database.hostname",
            "database.port",
            "database.dbname",
            "database.user",
            "database.password",
            "plugin.name",
            "table.include.list",
            "snapshot.mode",
            "exactly.once.support",
            "transforms");

    private static final int TUNED_BUFFER_BYTES = 64 << 20;
    private static final int TUNED_MAX_BATCH_BYTES = 256 << 10;

    private final ObjectNode file;

    ConnectorConfigs(Path home) throws IOException {
        Map<String, String> settings = ShippedConnector.withVariables(home, "OUTBOX_");
        settings.put("database.user", "${env:OUTBOX_DB_USER}");
        // Debezium's class needs the settings that follow from the outbox's name.
        file = JSON.valueToTree(Pipeline.of(settings).settings().raw());
    }

    /** A contender's configuration, without the names that are specific to one connector instance. */
    ObjectNode of(Publisher publisher, Scenario scenario) {
        ObjectNode shipped = with(file, scenario.exactlyOnce() ? ShippedConnector.EXACTLY_ONCE : Map.of());
        if (scenario == Scenario.HELD) {
            shipped.put("transforms.outbox.max.record.bytes", Integer.toString(HELD_RECORD_BYTES));
        }
        return switch (publisher) {
            case OURS -> shipped;
            case OURS_LZ4 -> shipped.put(COMPRESSION, "lz4");
            case OURS_DEAD_LETTER -> shipped.put("transforms.outbox.on.invalid.event", "dead-letter");
            case STOCK_DEFAULT -> stock(shipped);
            case STOCK_TUNED -> tuned(shipped, scenario);
            case STOCK_LZ4 -> tuned(shipped, scenario).put(COMPRESSION, "lz4");
            case STOCK_EAGER ->
                tuned(shipped, scenario).put("poll.interval.ms", "1").put("producer.override.linger.ms", "0");
            case RELAY, RAW_SLOT -> throw new IllegalArgumentException(publisher + " is not a connector");
        };
    }

    private static ObjectNode with(ObjectNode base, Map<String, String> additions) {
        ObjectNode config = base.deepCopy();
        additions.forEach(config::put);
        return config;
    }

    private static ObjectNode stock(ObjectNode shipped) {
        return shipped.deepCopy()
                .retain(SHARED)
                .put("connector.class", "io.debezium.connector.postgresql.PostgresConnector")
                .put("publication.name", STOCK_PUBLICATION)
                .put("publication.autocreate.mode", "disabled")
                .put("transforms.outbox.type", "io.debezium.transforms.outbox.EventRouter")
                .put("transforms.outbox.route.by.field", "aggregate_type")
                .put("transforms.outbox.table.field.event.key", "aggregate_id")
                .put("transforms.outbox.table.fields.additional.placement", "event_type:header:eventType");
    }

    private static ObjectNode tuned(ObjectNode shipped, Scenario scenario) {
        ObjectNode tuned =
                with(with(stock(shipped), TUNING), scenario.exactlyOnce() ? TUNING_FOR_TRANSACTIONS : Map.of());
        // The largest batch size at which the producer's buffer still fits two batches per partition.
        int batchBytes = Math.min(
                TUNED_MAX_BATCH_BYTES, Integer.highestOneBit(TUNED_BUFFER_BYTES / 2 / scenario.shape.partitions()));
        return tuned.put("producer.override.buffer.memory", Integer.toString(TUNED_BUFFER_BYTES))
                .put("producer.override.batch.size", Integer.toString(batchBytes))
                .put("publication.name", shipped.path("publication.name").asText());
    }
}
