package io.outboxcdc.router.internal.connector.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import io.debezium.bean.StandardBeanNames;
import io.debezium.config.CommonConnectorConfig;
import io.debezium.config.Configuration;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.connector.postgresql.PostgresSchema;
import io.debezium.connector.postgresql.PostgresType;
import io.debezium.connector.postgresql.TypeRegistry;
import io.debezium.connector.postgresql.connection.MessageDecoderContext;
import io.debezium.connector.postgresql.connection.PostgresConnection;
import io.debezium.connector.postgresql.connection.pgoutput.PgOutputMessageDecoder;
import io.debezium.connector.postgresql.connection.pgoutput.PgOutputReplicationMessage;
import io.debezium.relational.Column;
import io.debezium.relational.Table;
import io.debezium.relational.TableId;
import io.debezium.relational.TableSchema;
import io.debezium.spi.topic.TopicNamingStrategy;
import org.jspecify.annotations.Nullable;
import org.postgresql.core.BaseConnection;

import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

import static java.nio.charset.StandardCharsets.UTF_8;

/** An outbox as Debezium's pgoutput decoder sees it, so that a listed row gets the schema and the values of a streamed one. */
record ListedTable(
        TableSchema schema,
        String topic,
        List<Column> columns,
        List<PostgresType> types,
        TypeRegistry registry,
        boolean unknownTypes) {

    /** Exceeds the size of a Relation message's header, and of each of its columns. */
    private static final int MAX_PART_BYTES = 1024;

    /** Call it before Debezium's reader starts, which shares the schema. Empty if the connector does not capture the table. */
    static Optional<ListedTable> of(JsonNode outbox, PostgresConnectorConfig config)
            throws SQLException, InterruptedException {
        PostgresSchema schemas =
                config.getBeanRegistry().lookupByName(StandardBeanNames.DATABASE_SCHEMA, PostgresSchema.class);
        TypeRegistry registry = config.getBeanRegistry()
                .lookupByName(StandardBeanNames.JDBC_CONNECTION, PostgresConnection.class)
                .getTypeRegistry();
        try (PostgresConnection connection =
                new PostgresConnection(config, registry, PostgresConnection.CONNECTION_GENERAL)) {
            new PgOutputMessageDecoder(new MessageDecoderContext(config, schemas), connection)
                    .processMessage(relationMessage(outbox), message -> {}, registry);
        }
        Table table = schemas.tableFor(oid(outbox.path("relation")));
        if (table == null) {
            return Optional.empty();
        }
        @SuppressWarnings("unchecked") // Debezium returns the raw type
        TopicNamingStrategy<TableId> topics =
                config.getTopicNamingStrategy(CommonConnectorConfig.TOPIC_NAMING_STRATEGY);
        return Optional.of(new ListedTable(
                schemas.schemaFor(table.id()),
                topics.dataChangeTopic(table.id()),
                table.columns(),
                table.columns().stream()
                        .map(column -> registry.get(column.nativeType()))
                        .toList(),
                registry,
                config.getBeanRegistry()
                        .lookupByName(StandardBeanNames.CONFIGURATION, Configuration.class)
                        .getBoolean(PostgresConnectorConfig.INCLUDE_UNKNOWN_DATATYPES)));
    }

    /** Parses a row's fields. The driver needs the connection for arrays. */
    Object[] values(List<@Nullable String> fields, BaseConnection connection) {
        Object[] values = new Object[columns.size()];
        for (int i = 0; i < values.length; i++) {
            Column column = columns.get(i);
            String text = fields.get(i);
            if (text != null) {
                values[i] = PgOutputReplicationMessage.getValue(
                        column.name(),
                        types.get(i),
                        column.typeExpression(),
                        text,
                        () -> connection,
                        unknownTypes,
                        registry);
            }
        }
        return values;
    }

    /** The message with which pgoutput describes a table. Debezium reads the key from the catalog, so no column is flagged. */
    private static ByteBuffer relationMessage(JsonNode outbox) {
        JsonNode columns = outbox.path("columns");
        ByteBuffer message = ByteBuffer.allocate((columns.size() + 1) * MAX_PART_BYTES)
                .put((byte) 'R')
                .putInt(oid(outbox.path("relation")))
                .put(terminated(outbox.path("schema")))
                .put(terminated(outbox.path("table")))
                .put((byte) 'd')
                .putShort((short) columns.size());
        for (JsonNode column : columns) {
            message.put((byte) 0)
                    .put(terminated(column.path("name")))
                    .putInt(oid(column.path("type")))
                    .putInt(column.path("modifier").asInt());
        }
        return message.flip();
    }

    private static int oid(JsonNode unsigned) {
        return (int) unsigned.asLong();
    }

    private static byte[] terminated(JsonNode name) {
        return (name.asText() + '\0').getBytes(UTF_8);
    }
}
