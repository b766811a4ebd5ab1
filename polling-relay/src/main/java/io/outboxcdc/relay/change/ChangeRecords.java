package io.outboxcdc.relay.change;

import io.outboxcdc.relay.core.EventRow;
import io.outboxcdc.sql.TableName;
import io.outboxcdc.sql.internal.task.LetterOrigin;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Converts a row to the change record that Debezium's PostgreSQL connector would emit for its INSERT. The LSN and the
 * transaction id are absent, because only the WAL has them. Thread-safe.
 */
public final class ChangeRecords {

    private final TableName table;
    private final List<OutboxColumn> columns;
    private final Schema row;
    private final Schema source;
    private final Schema change;
    private final String name;
    private final String database;
    private final Map<String, String> server;
    private final String topic;

    /**
     * Creates a converter for one table.
     *
     * @param columns in the order of {@link EventRow#values}
     * @param name the equivalent of the connector's {@code topic.prefix}
     */
    public ChangeRecords(
            List<OutboxColumn> columns, String name, String database, Map<String, String> server, TableName table) {
        this.table = table;
        this.columns = List.copyOf(columns);
        this.name = name;
        this.database = database;
        this.server = Map.copyOf(server);
        this.topic = name + "." + table.schema() + "." + table.table();
        SchemaBuilder builder = SchemaBuilder.struct().optional().name(topic + ".Value");
        columns.forEach(column -> builder.field(column.name(), column.type().schema()));
        row = builder.build();
        source = SchemaBuilder.struct()
                .name("io.debezium.connector.postgresql.Source")
                .field("connector", Schema.STRING_SCHEMA)
                .field("name", Schema.STRING_SCHEMA)
                .field("ts_ms", Schema.INT64_SCHEMA)
                .field("db", Schema.STRING_SCHEMA)
                .field("schema", Schema.STRING_SCHEMA)
                .field("table", Schema.STRING_SCHEMA)
                .build();
        change = SchemaBuilder.struct()
                .name(topic + ".Envelope")
                .field("before", row)
                .field("after", row)
                .field("source", source)
                .field("op", Schema.STRING_SCHEMA)
                .field("ts_ms", Schema.OPTIONAL_INT64_SCHEMA)
                .build();
    }

    /** The table's name as the router writes it in a dead letter. */
    public String tableName() {
        return table.schema() + "." + table.table();
    }

    /** The database, as a dead letter names it. */
    public Optional<String> origin() {
        return LetterOrigin.of(database, server);
    }

    /** The routed columns, in the order of {@link EventRow#values}. */
    public List<OutboxColumn> columns() {
        return columns;
    }

    /**
     * The record of a row's INSERT.
     *
     * @param now when the row was read
     */
    public SourceRecord of(EventRow event, Instant now) {
        Struct after = new Struct(row);
        for (int i = 0; i < columns.size(); i++) {
            after.put(columns.get(i).name(), event.values().get(i));
        }
        Struct origin = new Struct(source)
                .put("connector", "postgresql")
                .put("name", name)
                .put("ts_ms", timestamp(event, now).toEpochMilli())
                .put("db", database)
                .put("schema", table.schema())
                .put("table", table.table());
        Struct value = new Struct(change)
                .put("after", after)
                .put("source", origin)
                .put("op", "c")
                .put("ts_ms", now.toEpochMilli());
        return new SourceRecord(Map.of(), server, topic, null, null, null, change, value);
    }

    /**
     * Limits {@code created_at} to between 1970 and now. Writers can set any time, even {@code infinity}, and Kafka
     * rejects negative timestamps.
     */
    private static Instant timestamp(EventRow event, Instant now) {
        Instant given = event.createdAt().isAfter(now) ? now : event.createdAt();
        return given.isBefore(Instant.EPOCH) ? Instant.EPOCH : given;
    }
}
