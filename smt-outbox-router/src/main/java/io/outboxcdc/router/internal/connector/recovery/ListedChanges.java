package io.outboxcdc.router.internal.connector.recovery;

import io.debezium.connector.AbstractSourceInfo;
import io.debezium.connector.common.DebeziumHeaderProducer;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.connector.postgresql.PostgresOffsetContext;
import io.debezium.connector.postgresql.connection.Lsn;
import io.debezium.connector.postgresql.connection.ReplicationMessage.Operation;
import io.debezium.processors.PostProcessorRegistry;
import io.debezium.processors.spi.PostProcessor;
import io.debezium.relational.TableSchema;
import io.outboxcdc.router.internal.connector.continuity.ContinuityGuard;
import io.outboxcdc.router.internal.connector.offset.RecordOffset;
import io.outboxcdc.router.internal.connector.offset.SourceOffset;
import io.outboxcdc.sql.internal.task.ListPosition;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.postgresql.core.BaseConnection;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Turns listed rows into the change records that Debezium emits for inserts. Not thread-safe. */
final class ListedChanges {

    private final List<ListedTable> tables;
    private final Map<String, String> partition;
    private final Map<String, ?> startOffset;
    private final Lsn slotStart;
    private final PostgresOffsetContext context;
    private final List<PostProcessor> processors;
    private final Optional<DebeziumHeaderProducer> headers;

    ListedChanges(
            List<ListedTable> tables,
            PostgresConnectorConfig config,
            Map<String, String> partition,
            ContinuityGuard.Start start) {
        this.tables = tables;
        this.partition = partition;
        startOffset =
                SourceOffset.startingAt(Map.of(), start.position(), SourceOffset.commitMillis(start.offset()) * 1000);
        slotStart = Lsn.valueOf(start.position());
        context = new PostgresOffsetContext.Loader(config).load(startOffset);
        processors = Optional.ofNullable(config.getServiceRegistry().tryGetService(PostProcessorRegistry.class))
                .map(PostProcessorRegistry::getProcessors)
                .orElse(List.of());
        headers = Optional.ofNullable(config.getServiceRegistry().tryGetService(DebeziumHeaderProducer.class))
                .filter(producer -> config.isExtendedHeadersEnabled());
    }

    /** {@code position} includes this row. */
    SourceRecord of(StoredList.Row row, ListPosition position, BaseConnection connection) {
        ListedTable table = tables.get(row.target());
        TableSchema schema = table.schema();
        Object[] values = table.values(row.fields(), connection);
        Struct key = schema.keyFromColumnData(values);
        Struct change = schema.getEnvelopeSchema()
                .create(schema.valueFromColumnData(values), source(row, position, schema), Instant.now());
        processors.forEach(processor -> processor.apply(key, change));
        return new SourceRecord(
                partition,
                RecordOffset.listed(startOffset, position),
                table.topic(),
                null,
                schema.keySchema(),
                key,
                change.schema(),
                change,
                null,
                headers.map(DebeziumHeaderProducer::contextHeaders).orElse(null));
    }

    private Struct source(StoredList.Row row, ListPosition position, TableSchema schema) {
        Instant committed = Instant.EPOCH.plus(row.commitMicros(), ChronoUnit.MICROS);
        context.updateWalPosition(
                slotStart, slotStart, committed, row.transaction(), null, schema.id(), Operation.INSERT);
        Struct source = context.getSourceInfo();
        if (source.schema().field(AbstractSourceInfo.SEQUENCE_KEY) != null) {
            // The row's WAL position is gone. This sorts after the lost slot's events and before the new slot's.
            source.put(
                    AbstractSourceInfo.SEQUENCE_KEY,
                    "[\"" + (slotStart.asLong() - 1) + "\",\"" + position.published() + "\"]");
        }
        return source;
    }
}
