package io.outboxcdc.router;

import io.debezium.transforms.outbox.EventRouter;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

/** Whatever the stock router accepts either gives the same record, or is an example in the switch guide's differences. */
class StockOptionsTest {

    private static final String PLACEMENT = "table.fields.additional.placement";

    @Test
    void everyOptionOfTheStockRouterExists() {
        assertThat(new OutboxRouter<>().config().names())
                .containsAll(new EventRouter<>().config().names());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "id:header",
                "id:header:id",
                "id:header:ID",
                "id:header:id,type:header",
                "id:envelope",
                " type : HEADER : t ,",
                "type:header:traceparent",
                "type:header:outbox.type",
                "payload:header",
                "type:header:a,type:header:b,type:envelope:a"
            })
    void aPlacementGivesTheStockRecordWithEachHeaderOnce(String placement) {
        assertSameRecord(Map.of(PLACEMENT, placement), OutboxRow.aStockRow());
    }

    @ParameterizedTest
    @CsvSource({"type:header,false", "type:header,true", "type:envelope,false", "type:envelope,true"})
    void aNullPayloadCanKeepTheStockRecord(String placement, String expand) {
        for (String tombstones : List.of("true", "false")) {
            assertSameRecord(
                    Map.of(
                            PLACEMENT,
                            placement,
                            "table.expand.json.payload",
                            expand,
                            "route.tombstone.on.empty.payload",
                            tombstones,
                            "on.null.payload",
                            "publish"),
                    OutboxRow.aStockRow().with("payload", Schema.OPTIONAL_STRING_SCHEMA, null));
        }
    }

    @Test
    void everyKeywordThatTheStockRouterTakesGivesItsRecord() {
        List<String> words = List.of(
                "true",
                "FALSE",
                " warn ",
                "Error",
                "fatal",
                "ignore",
                "optional_bytes",
                "optional_string",
                "json",
                "properties",
                "type");
        List<Map<String, String>> accepted = new EventRouter<>()
                .config().names().stream()
                        .filter(option -> !option.equals("route.topic.regex"))
                        .flatMap(option -> words.stream().map(word -> Map.of(option, word)))
                        // Connect validates the types before a task starts.
                        .filter(options -> catchThrowable(
                                        () -> new EventRouter<>().config().parse(options))
                                == null)
                        .filter(options -> catchThrowable(() -> stock(options, OutboxRow.aStockRow())) == null)
                        .toList();

        assertThat(accepted)
                .hasSizeGreaterThan(30)
                .allSatisfy(options -> assertSameRecord(options, OutboxRow.aStockRow()));
    }

    @ParameterizedTest
    @MethodSource("listedOptions")
    void aListedOptionIsAcceptedOnlyByTheStockRouter(Map<String, String> options) {
        assertThat(stock(options, OutboxRow.aStockRow())).isNotNull();
        assertThatThrownBy(() -> RouterUnderTest.with(options)).isInstanceOf(ConfigException.class);
    }

    static Stream<Map<String, String>> listedOptions() throws IOException {
        return Pattern.compile("(?m)^\\| `([a-z.]+)=([^`]*)` \\|")
                .matcher(Files.readString(Path.of("../docs/internals/stock-router.md")))
                .results()
                .map(row -> Map.of(row.group(1), row.group(2)));
    }

    private static void assertSameRecord(Map<String, String> options, OutboxRow row) {
        SourceRecord stock = stock(options, row);
        SourceRecord ours = RouterUnderTest.with(options).route(row);

        assertThat(ours)
                .extracting(SourceRecord::topic, SourceRecord::key, SourceRecord::valueSchema, SourceRecord::value)
                .containsExactly(stock.topic(), stock.key(), stock.valueSchema(), stock.value());
        assertThat(RouterUnderTest.headers(ours))
                .isEqualTo(RouterUnderTest.headers(stock).stream().distinct().toList());
    }

    private static SourceRecord stock(Map<String, String> options, OutboxRow row) {
        try (EventRouter<SourceRecord> router = new EventRouter<>()) {
            router.configure(options);
            return router.apply(row.record());
        }
    }
}
