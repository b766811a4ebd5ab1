package io.outboxcdc.cli.init;

import io.outboxcdc.operations.schema.Logins;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.sql.PipelineNames;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.store.Home;

import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

import static io.outboxcdc.sql.internal.task.store.SupportingTable.SERVER_OFFSET;

/** The files of a pipeline that Debezium Server delivers to RabbitMQ or NATS JetStream. */
record DebeziumServerFiles(PipelineNames names, Broker broker) {

    private static final String KAFKA_ONLY =
            "name|outbox\\.name|producer\\..*|\\w+\\.converter|.*\\.route\\.topic\\.max\\.count";

    private static final String RABBITMQ = """
            debezium.sink.type=rabbitmq
            debezium.sink.rabbitmq.connection.uri=${RABBITMQ_URL}
            debezium.sink.rabbitmq.exchange=%s
            debezium.sink.rabbitmq.routingKey.source=topic
            # Persistent messages. The sink awaits their confirms before it stores an offset.
            debezium.sink.rabbitmq.deliveryMode=2
            # A recovered channel forgets its unconfirmed messages. Exit instead, and resume at the stored offset.
            debezium.sink.rabbitmq.connection.connection.recovery.enabled=false
            """;

    private static final String NATS = """
            debezium.sink.type=nats-jetstream
            debezium.sink.nats-jetstream.url=${NATS_URL}
            # Asynchronous publishing is faster, but later events can overtake one that fails.
            debezium.sink.nats-jetstream.async.enabled=false
            # The sink never reconnects, so more retries only delay the restart.
            debezium.sink.nats-jetstream.sync.retries=2
            """;

    /** Generates the files. {@code connector} is the pipeline's at-least-once configuration for Kafka Connect. */
    Map<String, String> render(Pipeline connector) {
        BrokerTopology topology = new BrokerTopology(names);
        Map<String, String> files = new TreeMap<>(broker == Broker.NATS ? topology.nats() : topology.rabbitmq());
        files.put("application.properties", """
                # Debezium Server 3.6. See docs/how-to/use-rabbitmq-or-nats.md.
                %1$s
                quarkus.http.host=127.0.0.1
                quarkus.kubernetes-config.enabled=false
                quarkus.log.console.json.enabled=false
                # The offset store and the task log their settings, and a URL can contain a password.
                quarkus.log.category."io.debezium.storage.jdbc.JdbcCommonConfig".level=WARN
                debezium.source.custom.sanitize.pattern=.*(password|secret|ur[il]|jwt|seed)

                debezium.format.key=clientprovided
                debezium.format.key.class=io.outboxcdc.router.OutboxConverter
                debezium.format.value=clientprovided
                debezium.format.value.class=io.outboxcdc.router.OutboxConverter
                # Only this format gives the sinks text. The class keeps it from being quoted.
                debezium.format.header=json
                debezium.format.header.class=org.apache.kafka.connect.storage.StringConverter

                # A crash can truncate an offset file, so the offset is in PostgreSQL.
                debezium.source.offset.flush.interval.ms=1000
                %2$s=io.debezium.storage.jdbc.offset.JdbcOffsetBackingStore
                %2$s.jdbc.connection.url=jdbc:postgresql://${%3$sHOST}:${%3$sPORT}/${%3$sNAME}?socketTimeout=30%7$s
                %2$s.jdbc.connection.user=%4$s
                %2$s.jdbc.connection.password=${%3$sPASSWORD}
                %2$s.jdbc.table.name=%5$s
                # outboxctl schema apply creates the table.
                %2$s.jdbc.table.ddl=SELECT 1

                # See docs/reference/connector-settings.md.
                %6$s
                """.formatted(
                        broker == Broker.NATS ? NATS : RABBITMQ.formatted(names.name()),
                        "debezium.source.offset.storage",
                        Logins.variablePrefix(names) + "DB_",
                        names.role("cdc"),
                        new TableName(Home.own(names.outbox()).schema(), SERVER_OFFSET.nameBeside(names.outbox())),
                        source(connector),
                        tls(connector)));
        return files;
    }

    String nextSteps(Path folder) {
        return """
                Wrote schema.properties, application.properties, %1$s-* and slot-monitor.properties to %2$s.
                Rows inserted into %3$s will be published to %4$s<aggregate_type>.

                Next steps, in that folder:
                  1. PostgreSQL needs wal_level=logical and track_commit_timestamp=on. Put its CA certificate in the server
                     user's ~/.postgresql/root.crt. Without TLS, set both sslmode values in application.properties to disable.%9$s
                  2. Export %5$s_URL, %6$sDB_HOST, %6$sDB_PORT and %6$sDB_NAME, and three new passwords:
                       %6$sDB_PASSWORD, %6$sMONITOR_PASSWORD, %6$sMAINTENANCE_PASSWORD
                  3. Install the schema as the database's owner:
                       outboxctl schema apply . --set-passwords --writer your_application --jdbc-url "$JDBC_URL"
                  4. Create the destinations:
                       %7$s
                  5. Start Debezium Server with application.properties and the router's jar: see docs/how-to/use-rabbitmq-or-nats.md.
                  6. Start the monitor, which also runs retention, and check the pipeline:
                       slot-monitor slot-monitor.properties
                       outboxctl status --slot %8$s --jdbc-url "$JDBC_URL"
                """.formatted(
                        broker,
                        folder,
                        names.outbox(),
                        names.eventTopicPrefix(),
                        broker.name(),
                        Logins.variablePrefix(names),
                        broker == Broker.NATS
                                ? "for file in nats-*.json; do nats stream add --config \"$file\"; done"
                                : "rabbitmqctl import_definitions \"$PWD/rabbitmq-definitions.json\"",
                        names.slot(),
                        broker == Broker.NATS
                                ? "\n     Restart NATS with the settings of nats-server.conf. In a cluster, set num_replicas to 3 in nats-*.json."
                                : "");
    }

    /** The offset store logs in as the connector does. */
    private static String tls(Pipeline connector) {
        return new TreeMap<>(connector.settings().under("database.ssl").raw())
                .entrySet().stream().map(setting -> "&ssl" + setting).collect(Collectors.joining());
    }

    private String source(Pipeline connector) {
        // The settings that follow from outbox.name are spelled out, because it needs Kafka Connect.
        Map<String, String> settings = new TreeMap<>(connector.settings().raw());
        settings.put("max.queue.size.in.bytes", "4194304");
        settings.put("transforms.outbox.broker", broker.toString());
        // Neither sink sends the key.
        settings.put("transforms.outbox.table.fields.additional.placement", "aggregate_id:header:aggregateId");
        // Refer to the regex group by number. Quarkus would expand a named reference as a variable.
        settings.put("transforms.outbox.route.topic.replacement", names.eventTopicPrefix() + "$1");
        return settings.entrySet().stream()
                .filter(setting -> !setting.getKey().matches(KAFKA_ONLY))
                .map(setting -> "debezium.source." + setting.getKey() + "="
                        + setting.getValue().replace("\\", "\\\\").replace("${env:", "${"))
                .collect(Collectors.joining("\n"));
    }
}
