package io.outboxcdc.router;

import io.debezium.transforms.outbox.EventRouter;
import io.outboxcdc.router.internal.smt.model.DeadLetterReason;
import io.outboxcdc.router.internal.smt.model.TopicName;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Arrays;
import java.util.List;
import java.util.Map;

import static io.outboxcdc.router.OutboxRow.aStockRow;
import static org.assertj.core.api.Assertions.assertThat;

/** With {@code stock.compatible}, a row that the stock router delivers gives the same record, and any other still stops nothing. */
class StockCompatibleTest {
    private static final String OPTION = "stock.compatible";
    private static final String EXPAND = "table.expand.json.payload";
    private static final String PLACEMENT = "table.fields.additional.placement";
    private static final String REGEX = "route.topic.regex";
    private static final String REPLACEMENT = "route.topic.replacement";

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = {"", " ", "\t"})
    void aMissingKeyIdOrPayloadIsPublished(@Nullable String value) {
        for (String column : List.of("aggregateid", "id", "payload")) {
            OutboxRow row = aStockRow().with(column, Schema.OPTIONAL_STRING_SCHEMA, value);

            assertStockRecord(row);
            assertStockRecord(row, PLACEMENT, "type:envelope");
            assertStockRecord(row, "route.tombstone.on.empty.payload", "true");
        }
    }

    @Test
    void aKeyWithoutBytesIsPublished() {
        assertStockRecord(aStockRow().with("aggregateid", Schema.BYTES_SCHEMA, new byte[0]));
    }

    @ParameterizedTest
    @ValueSource(strings = {"aggregateid", "payload", "id", "type"})
    void nullInAColumnWithADefaultBecomesTheDefault(String column) {
        Schema defaulted =
                SchemaBuilder.string().optional().defaultValue("none").build();

        assertStockRecord(aStockRow().with(column, defaulted, null), PLACEMENT, "type:header");
        assertStockRecord(aStockRow().with(column, defaulted, null), PLACEMENT, "type:envelope");
    }

    @Test
    void nullInAPartitionColumnWithADefaultSelectsNoPartition() {
        Schema defaulted = SchemaBuilder.int32().optional().defaultValue(2).build();

        assertStockRecord(aStockRow().with("part", defaulted, null), PLACEMENT, "part:partition");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ".", "..", "Order", "xOrder"})
    void anAggregateTypeGetsItsStockTopic(String type) {
        OutboxRow row = aStockRow().with("aggregatetype", type);

        assertStockRecord(row);
        assertStockRecord(row, REPLACEMENT, "events");
        if (TopicName.isLegal(type)) {
            assertStockRecord(row, REGEX, "x(?<routedByValue>.*)");
        }
    }

    @Test
    void aLongColumnCanSelectTheTopic() {
        OutboxRow row = aStockRow().with("aggregatetype", "Order:" + "x".repeat(5_000));

        assertStockRecord(row, REGEX, "(?<routedByValue>\\w+):.*");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "no JSON",
                "null",
                "{\"a\": [1, \"x\"]}",
                "{\"\": 1}",
                "{\"n\": null, \"e\": [], \"a\": 1}",
                "{\"l\": [{\"a\": 1}, {\"b\": 2}]}"
            })
    void aPayloadIsExpandedOrKeptAsText(String payload) {
        OutboxRow row = aStockRow().with("payload", payload);

        assertStockRecord(row, EXPAND, "true");
        assertStockRecord(row, EXPAND, "true", PLACEMENT, "type:envelope");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"a\": 1, \"a\": 2}", "{\"a\": 1} and more"})
    void aPayloadThatTheStockRouterTruncatesIsKeptAsText(String payload) {
        SourceRecord event = compatible(EXPAND, "true").route(aStockRow().with("payload", payload));

        assertThat(event.value()).isEqualTo(payload);
    }

    @Test
    void theRowOfAChangedPrimaryKeyIsPublished() {
        assertStockRecord(aStockRow().header("__debezium.oldkey"));
    }

    @ParameterizedTest
    @CsvSource({
        ", TYPE_MISSING",
        "x a, TOPIC_ILLEGAL",
        "a/b, TOPIC_ILLEGAL",
        "'', TOPIC_ILLEGAL",
        "outbox.dead-letter, TOPIC_RESERVED"
    })
    void aTypeWithoutAUsableTopicIsStillADeadLetter(@Nullable String type, DeadLetterReason reason) {
        compatible(REGEX, "x(?<routedByValue>.*)").refuse(aStockRow().with("aggregatetype", type), reason);
    }

    @Test
    void explicitOptionsStillApply() {
        compatible("on.null.payload", "invalid")
                .refuse(aStockRow().with("payload", null), DeadLetterReason.PAYLOAD_MISSING);
        compatible("route.topic.allow.list", "User").refuse(aStockRow(), DeadLetterReason.TYPE_NOT_ALLOWED);
        SourceRecord event = compatible(EXPAND, "true", "table.json.payload.null.behavior", "optional_bytes")
                .route(aStockRow().with("payload", "{\"n\": null}"));

        assertThat(event.valueSchema().field("n")).isNotNull();
    }

    @Test
    void anIdIsStillRequiredWhereTheFormatOrTheBrokerDependsOnIt() {
        OutboxRow row = aStockRow().with("id", Schema.STRING_SCHEMA, "");

        compatible("cloudevents.headers", "true").refuse(row, DeadLetterReason.CLOUDEVENT_INVALID);
        compatible("broker", "nats").refuse(row, DeadLetterReason.ID_MISSING);
    }

    @Test
    void aCloudEventWithABlankKeyHasNoSubject() {
        SourceRecord event =
                compatible("cloudevents.headers", "true").route(aStockRow().with("aggregateid", ""));

        assertThat(RouterUnderTest.headerNames(event)).contains("ce_id").doesNotContain("ce_subject");
    }

    private static RouterUnderTest compatible(String... options) {
        Map<String, String> all = RouterUnderTest.options(options);
        all.put(OPTION, "true");
        return RouterUnderTest.with(all);
    }

    private static void assertStockRecord(OutboxRow row, String... options) {
        try (EventRouter<SourceRecord> stock = new EventRouter<>()) {
            stock.configure(RouterUnderTest.options(options));

            assertThat(parts(compatible(options).route(row))).isEqualTo(parts(stock.apply(row.record())));
        }
    }

    private static List<@Nullable Object> parts(SourceRecord record) {
        return Arrays.asList(
                record.topic(),
                record.kafkaPartition(),
                record.keySchema(),
                record.key(),
                record.valueSchema(),
                record.value(),
                RouterUnderTest.headers(record));
    }
}
