package io.outboxcdc.demo.bench.pipeline;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.pipeline.connect.file.ShippedConnector;
import io.outboxcdc.pipeline.model.Pipeline;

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

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String STRINGS = "org.apache.kafka.connect.storage.StringConverter";

    /** See docs/reference/connector-settings.md#tuning. */
    private static final Map<String, String> TUNED = Map.of(
            "max.batch.size", "8192",
            "max.queue.size", "32768",
            "max.queue.size.in.bytes", "4194304",
            "header.converter", STRINGS,
            "producer.override.compression.type", "lz4",
            "producer.override.linger.ms", "0",
            "producer.override.batch.size", "131072",
            "producer.override.buffer.memory", "16777216");

    private static final Map<String, String> TUNED_FOR_TRANSACTIONS = Map.of(
            "max.batch.size", "16384",
            "max.queue.size.in.bytes", "8388608",
            "producer.override.linger.ms", "50",
            "producer.override.batch.size", "262144",
            "producer.override.buffer.memory", "134217728");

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

    /** The settings that make any connector faster. The byte limit of the queue would slow Debezium down. */
    private static final Pattern TUNING = Pattern.compile(
            "producer.override.*|max.batch.size|max.queue.size|extended.headers.enabled|publication.name");

    private static final int TUNED_POLL_MILLIS = 5;
    private static final int TUNED_BUFFER_BYTES = 64 << 20;
    private static final int TUNED_MAX_BATCH_BYTES = 256 << 10;

    private final ObjectNode exactlyOnce;
    private final ObjectNode atLeastOnce;
    private final ObjectNode minimal;

    ConnectorConfigs(Path home) throws IOException {
        Map<String, String> file = ShippedConnector.withVariables(home, "OUTBOX_");
        file.put("database.user", "${env:OUTBOX_DB_USER}");
        // Debezium's class needs the settings that follow from the outbox's name.
        minimal = JSON.valueToTree(Pipeline.of(file).settings().raw());
        atLeastOnce = with(minimal, TUNED);
        exactlyOnce = with(with(atLeastOnce, ShippedConnector.EXACTLY_ONCE), TUNED_FOR_TRANSACTIONS);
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
            case OURS_DISTANT -> with(of(Publisher.OURS_MINIMAL, scenario), FOR_DISTANT_BROKERS);
            case OURS_DEAD_LETTER -> shipped.put("transforms.outbox.on.invalid.event", "dead-letter");
            case STOCK_DEFAULT -> stock(shipped);
            case STOCK_TUNED -> tuned(shipped, scenario.shape);
            case STOCK_EAGER ->
                tuned(shipped, scenario.shape).put("poll.interval.ms", "1").put("producer.override.linger.ms", "0");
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
