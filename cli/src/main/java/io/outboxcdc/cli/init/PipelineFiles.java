package io.outboxcdc.cli.init;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.outboxcdc.operations.schema.Logins;
import io.outboxcdc.operations.schema.SchemaFile;
import io.outboxcdc.pipeline.connect.ConnectClient;
import io.outboxcdc.pipeline.connect.file.ShippedConnector;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.pipeline.model.Shard;
import io.outboxcdc.sql.PipelineNames;
import io.outboxcdc.sql.internal.task.OutboxName;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The files of one pipeline, derived from the shipped connector file. They contain no secrets. */
record PipelineFiles(
        PipelineNames names,
        DatabaseSettings database,
        Broker broker,
        EventFormat format,
        Optional<Compression> compression,
        boolean atLeastOnce,
        boolean strictOrder,
        Optional<Integer> shardCount) {

    static final String MONITOR = "slot-monitor.properties";

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String ROUTER = "transforms.outbox.";

    /** The content of each file by relative path; {@code home} is the installation folder. */
    Map<String, String> render(Path home) throws IOException {
        Map<String, String> files = new LinkedHashMap<>();
        if (broker == Broker.KAFKA) {
            for (Shard shard : shards()) {
                files.put(
                        shard.connector("connector") + ".json",
                        connector(home, shard).toPrettyString() + "\n");
            }
        } else {
            files.putAll(new DebeziumServerFiles(names, broker).render(unsharded(home)));
        }
        files.put(MONITOR, monitor());
        files.put(ServerFiles.DBA, ServerFiles.dba(names, broker));
        files.put(SchemaFile.NAME, new SchemaFile(names, sqlSettings()).text());
        return files;
    }

    /** The pipeline as one shard. The names of the other shards' topics begin with its names. */
    Pipeline unsharded(Path home) throws IOException {
        return Pipeline.of(ConnectClient.settings(connector(home, Shard.of(names.slot()))));
    }

    String variablePrefix() {
        return Logins.variablePrefix(names);
    }

    private Map<String, String> sqlSettings() {
        Map<String, String> settings = new TreeMap<>();
        if (format == EventFormat.BYTES) {
            settings.put("outbox.payload_type", "bytea");
        }
        if (broker != Broker.KAFKA) {
            settings.put("outbox.server_offsets", "on");
        }
        shardCount.ifPresent(count -> settings.put("outbox.shards", count.toString()));
        return settings;
    }

    /** A shell pattern for the connector files. */
    String connectorFiles() {
        return shards().size() == 1 ? "connector.json" : "connector-*-of-" + shards().size() + ".json";
    }

    private List<Shard> shards() {
        return new Shard(names.slot(), 1, shardCount.orElse(1)).all();
    }

    private ObjectNode connector(Path home, Shard shard) throws IOException {
        ObjectNode config = JSON.createObjectNode().put("name", shard.connector(names.name()));
        ShippedConnector.read(home).forEach(config::put);
        database.connector().forEach(config::put);
        config.put(OutboxName.OPTION, names.name())
                .put(
                        "table.include.list",
                        names.outbox().schema() + "." + names.outbox().table());
        compression.ifPresent(codec -> config.put("producer.override.compression.type", codec.toString()));
        if (shard.isPartial()) {
            config.put("topic.prefix", shard.connector(names.name()))
                    .put("slot.name", shard.slot())
                    .put("publication.name", shard.slot());
        }
        if (!atLeastOnce) {
            new TreeMap<>(ShippedConnector.EXACTLY_ONCE).forEach(config::put);
        }
        if (strictOrder) {
            config.put(ROUTER + "on.invalid.event", "hold");
        }
        if (format == EventFormat.CLOUDEVENTS) {
            config.put(ROUTER + "cloudevents.headers", "true");
            // The default is topic.prefix, which differs between shards.
            config.put(ROUTER + "cloudevents.source", "/" + names.name());
        }
        return config;
    }

    private String monitor() {
        return """
                # Slot monitor for the pipeline %1$s. All options: docs/reference/slot-monitor.md
                # To watch another pipeline, add its name to "databases" and copy its database.* lines here.
                state.file=%1$s-monitor.state
                # With a token, the page also lists dead letters and held aggregates, and finds events.
                http.token=${env:%2$sMONITOR_TOKEN:-}
                # Set alert.webhook.url or alert.alertmanager.url to receive incidents, and try it with --test-alert.
                alert.incidents=on

                databases=%1$s
                database.%1$s.jdbc.url=%11$s
                database.%1$s.user=%3$s
                database.%1$s.password=${env:%2$sMONITOR_PASSWORD}
                # The slots that must exist. "*" adds the server's other slots, which share its disk and WAL limit.
                database.%1$s.slots=%4$s,*
                %5$s

                # The monitor deletes expired events if %2$sMAINTENANCE_PASSWORD is set.
                # dba.sql creates the login, as does outboxctl schema apply --set-passwords, or:
                #   CREATE ROLE %8$s LOGIN IN ROLE %9$s;
                database.%1$s.upkeep.user=${env:%2$sMAINTENANCE_PASSWORD:+%8$s}
                database.%1$s.upkeep.password=${env:%2$sMAINTENANCE_PASSWORD:-}
                database.%1$s.upkeep.tables=%6$s
                database.%1$s.upkeep.inbox.table=%7$s
                %10$s""".formatted(
                        names.name(),
                        variablePrefix(),
                        names.role("monitor"),
                        shards().stream().map(Shard::slot).collect(Collectors.joining(",")),
                        shards().stream().map(this::monitoredSlot).collect(Collectors.joining("\n")),
                        names.outbox(),
                        names.inbox(),
                        names.role("maintenance"),
                        names.role("owner"),
                        broker == Broker.KAFKA ? monitoredKafka() : "",
                        database.url());
    }

    private static String monitoredKafka() {
        return """

                connect.clusters=main
                connect.main.url=${env:CONNECT_URL}
                connect.main.kafka.bootstrap.servers=${env:KAFKA_BOOTSTRAP_SERVERS}
                """;
    }

    private String monitoredSlot(Shard shard) {
        String key = "database." + names.name() + ".slot." + shard.slot();
        String connector =
                broker == Broker.KAFKA ? key + ".connector=main/" + shard.connector(names.name()) + "\n" : "";
        return connector + key + ".publication=" + shard.slot() + "\n" + key + ".table=" + names.outbox();
    }
}
