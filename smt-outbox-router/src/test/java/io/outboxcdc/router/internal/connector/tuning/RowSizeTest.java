package io.outboxcdc.router.internal.connector.tuning;

import io.debezium.pipeline.DataChangeEvent;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

/** An underestimate would let a batch outgrow its Kafka transaction. */
class RowSizeTest {

    @Test
    void aRowCountsAsItsEncodedColumns() {
        assertThat(List.of(
                        change(Schema.STRING_SCHEMA, "€".repeat(1000), "after"),
                        change(Schema.BYTES_SCHEMA, new byte[3000], "after"),
                        change(Schema.BYTES_SCHEMA, ByteBuffer.allocate(3000), "after")))
                .allSatisfy(record ->
                        assertThat(RowSize.of(new DataChangeEvent(record))).isBetween(3000L, 3100L));
    }

    @Test
    void everythingElseKeepsDebeziumsEstimate() {
        assertThat(List.of(
                        change(SchemaBuilder.array(Schema.STRING_SCHEMA).build(), List.of("x".repeat(1000)), "after"),
                        change(Decimal.schema(0), BigDecimal.TEN.pow(5000), "after"),
                        change(Schema.STRING_SCHEMA, "updated", "before", "after"),
                        change(Schema.BYTES_SCHEMA, new byte[3000], "message"),
                        new SourceRecord(Map.of(), Map.of(), "tombstone", null, null)))
                .allSatisfy(record -> assertThat(RowSize.of(new DataChangeEvent(record)))
                        .isEqualTo(new DataChangeEvent(record).objectSize()));
    }

    private static SourceRecord change(Schema column, Object value, String... members) {
        Struct row = new Struct(SchemaBuilder.struct().field("payload", column).build()).put("payload", value);
        SchemaBuilder envelope = SchemaBuilder.struct();
        Stream.of(members).forEach(member -> envelope.field(member, row.schema()));
        Struct change = new Struct(envelope.build());
        Stream.of(members).forEach(member -> change.put(member, row));
        return new SourceRecord(Map.of(), Map.of(), "topic", change.schema(), change);
    }
}
