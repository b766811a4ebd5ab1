package io.outboxcdc.router;

import io.outboxcdc.router.internal.smt.decode.Column;
import io.outboxcdc.router.internal.smt.model.DeadLetterReason;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.HashMap;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;

/** A column whose type no longer exists neither fails the task nor changes an event. */
class DroppedTypeTest {

    private static final Schema DROPPED =
            SchemaBuilder.string().name(Column.DROPPED_TYPE).optional().build();

    private final RouterUnderTest router = RouterUnderTest.asShipped(
            "table.field.event.timestamp",
            "created_at",
            "table.fields.additional.placement",
            "shard:partition,region:header");
    private final OutboxRow row =
            OutboxRow.aRow().with("shard", Schema.INT32_SCHEMA, 0).with("region", Schema.STRING_SCHEMA, "eu");

    @Test
    void namesAreUsedAsTextAndUnusedColumnsAreIgnored() {
        SourceRecord event = router.route(row.with("aggregate_type", DROPPED, "Order")
                .with("event_type", DROPPED, "Placed")
                .with("region", DROPPED, "eu")
                .with("status", DROPPED, null));

        assertThat(event.topic()).isEqualTo("outbox.event.Order");
        assertThat(RouterUnderTest.header(event, "eventType")).isEqualTo("Placed");
        assertThat(RouterUnderTest.header(event, "region")).isEqualTo("eu");
    }

    @ParameterizedTest
    @CsvSource({
        "aggregate_type,",
        "event_type,",
        "region,",
        "id,1",
        "aggregate_id,1",
        "payload,\\x00",
        "headers,{}",
        "created_at,x",
        "shard,1"
    })
    void aValueThatIsMissingOrDependsOnItsTypeMakesADeadLetter(String column, String text) {
        SourceRecord letter = router.refuse(row.with(column, DROPPED, text), DeadLetterReason.COLUMN_UNDECODABLE);

        assertThat(RouterUnderTest.header(letter, "outbox.error.column")).isEqualTo(column);
    }

    @Test
    void theUsersConvertersComeFirst() {
        Map<String, String> settings = new HashMap<>(Map.of("converters", "isbn"));

        DroppedTypeConverter.addTo(settings);

        assertThat(settings).containsEntry("converters", "isbn,outboxDroppedTypes");
    }
}
