package io.outboxcdc.demo.bench.pipeline;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** The configurations of the contenders that run on Kafka Connect. All deliver the same headers. */
final class ConnectorConfigs {

    /** Has every column, like a publication that Debezium creates. */
    static final String STOCK_PUBLICATION = "stock";

    /** The record size above which an event becomes a dead letter in {@link Scenario#HELD}. */
    static final int HELD_RECORD_BYTES = 20_000;

    static final Map<String, String> FOR_DISTANT_BROKERS =
            Map.of("producer.override.batch.size", "131072", "producer.override.compression.type", "lz4");

    private static final String STRINGS = "org.apache.kafka.connect.storage.StringConverter";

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

    /** The shipped settings that make any connector faster. The byte limit of the queue would slow Debezium down. */
    private static final Pattern TUNING = Pattern.compile(
            "producer.override.*|max.batch.size|max.queue.size|extended.headers.enabled|publication.name");

    private static final int TUNED_POLL_MILLIS = 5;
    private static final int TUNED_BUFFER_BYTES = 64 << 20;
    private static final int TUNED_MAX_BATCH_BYTES = 256 << 10;

    private final ObjectNode exactlyOnce;
    private final ObjectNode atLeastOnce;
    private final ObjectNode minimal;

    ConnectorConfigs(Path home) throws IOException {
        exactlyOnce = read(home, "outbox-connector.json");
        atLeastOnce = read(home, "outbox-connector-at-least-once.json");
        minimal = read(home, "minimal/outbox-connector.json");
    }

    /** A contender's configuration, without the names that are specific to one connector instance. */
    ObjectNode of(Publisher publisher, Scenario scenario) {
        ObjectNode shipped = (scenario.exactlyOnce() ? exactlyOnce : atLeastOnce).deepCopy();
        if (scenario == Scenario.HELD) {
            shipped.put("transforms.outbox.max.record.bytes", Integer.toString(HELD_RECORD_BYTES));
        }
        return switch (publisher) {
            case OURS -> shipped;
            case OURS_MINIMAL -> minimal.deepCopy().setAll(shipped.retain(SHARED));
            case OURS_DISTANT -> {
                ObjectNode config = of(Publisher.OURS_MINIMAL, scenario);
                FOR_DISTANT_BROKERS.forEach(config::put);
                yield config;
            }
            case OURS_DEAD_LETTER -> shipped.put("transforms.outbox.on.invalid.event", "dead-letter");
            case STOCK_DEFAULT -> stock(shipped);
            case STOCK_TUNED -> tuned(shipped, scenario.shape);
            case STOCK_EAGER ->
                tuned(shipped, scenario.shape).put("poll.interval.ms", "1").put("producer.override.linger.ms", "0");
            case RELAY, RAW_SLOT -> throw new IllegalArgumentException(publisher + " is not a connector");
        };
    }

    private static ObjectNode read(Path home, String file) throws IOException {
        return (ObjectNode) new ObjectMapper()
                .readTree(home.resolve("connector-configs").resolve(file).toFile());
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

    private static ObjectNode tuned(ObjectNode shipped, Shape shape) {
        ObjectNode tuned = stock(shipped);
        shipped.properties().stream()
                .filter(setting -> TUNING.matcher(setting.getKey()).matches())
                .forEach(setting -> tuned.set(setting.getKey(), setting.getValue()));
        // The largest batch size at which the producer's buffer still fits two batches per partition.
        int batchBytes =
                Math.min(TUNED_MAX_BATCH_BYTES, Integer.highestOneBit(TUNED_BUFFER_BYTES / 2 / shape.partitions()));
        return tuned.put("producer.override.buffer.memory", Integer.toString(TUNED_BUFFER_BYTES))
                .put("producer.override.batch.size", Integer.toString(batchBytes))
                .put("poll.interval.ms", Integer.toString(TUNED_POLL_MILLIS))
                .put("key.converter", STRINGS)
                .put("value.converter", STRINGS)
                .put("header.converter", STRINGS);
    }
}
