package io.outboxcdc.bench.pipeline;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The configurations of the contenders that run on Kafka Connect. All deliver exactly once, with the same headers. */
final class ConnectorConfigs {

    /** Has every column, like a publication that Debezium creates. */
    static final String STOCK_PUBLICATION = "stock";

    private static final String STRINGS = "org.apache.kafka.connect.storage.StringConverter";

    /** What stock Debezium needs from the shipped file to read the same table. */
    private static final List<String> SHARED = List.of(
            "database.hostname",
            "database.port",
            "database.dbname",
            "database.user",
            "database.password",
            "plugin.name",
            "publication.autocreate.mode",
            "table.include.list",
            "snapshot.mode",
            "exactly.once.support",
            "transforms");

    private final ObjectNode shipped;

    ConnectorConfigs(Path home) throws IOException {
        shipped = (ObjectNode) new ObjectMapper()
                .readTree(
                        home.resolve("connector-configs/outbox-connector.json").toFile());
    }

    String json(Publisher publisher, String slot) {
        ObjectNode config = switch (publisher) {
            case OURS -> shipped.deepCopy();
            case STOCK_DEFAULT -> stock();
            case STOCK_TUNED -> tuned();
            case RELAY, RAW_SLOT -> throw new IllegalArgumentException(publisher + " is not a connector");
        };
        return config.put("slot.name", slot).toString();
    }

    private ObjectNode stock() {
        return shipped.deepCopy()
                .retain(SHARED)
                .put("connector.class", "io.debezium.connector.postgresql.PostgresConnector")
                .put("topic.prefix", "stock")
                .put("publication.name", STOCK_PUBLICATION)
                .put("transforms.outbox.type", "io.debezium.transforms.outbox.EventRouter")
                .put("transforms.outbox.route.by.field", "aggregate_type")
                .put("transforms.outbox.table.field.event.key", "aggregate_id")
                .put("transforms.outbox.table.fields.additional.placement", "event_type:header:eventType");
    }

    private ObjectNode tuned() {
        return stock().put("key.converter", STRINGS)
                .put("value.converter", STRINGS)
                .put("header.converter", STRINGS)
                .put("max.batch.size", "8192")
                .put("max.queue.size", "32768")
                .put("poll.interval.ms", "5")
                .put("extended.headers.enabled", "false")
                .put("producer.override.linger.ms", "5")
                .put("producer.override.batch.size", "262144")
                .put("producer.override.compression.type", "lz4");
    }
}
