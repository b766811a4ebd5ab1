package io.outboxcdc.router;

import io.apicurio.registry.utils.converter.avro.AvroData;
import io.apicurio.registry.utils.converter.avro.AvroDataConfig;
import io.debezium.transforms.outbox.EventRouter;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.apache.avro.Schema;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.source.SourceRecord;

import java.math.BigDecimal;
import java.util.Map;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** What consumers receive after the converter does not change with the switch from the stock router. */
class PricesDifferentialTest {

    private static final String ORDER =
            "{\"total\": %s, \"lines\": [{\"price\": %s}, {\"price\": %s}], \"rates\": [%1$s, %2$s]}";

    private final EventRouter<SourceRecord> ours = expanding(new OutboxRouter<>());
    private final EventRouter<SourceRecord> stock = expanding(new EventRouter<>());
    private final AvroData avro = new AvroData(new AvroDataConfig(Map.of()));

    @Example
    void trailingZerosLeaveANumberANumber() {
        assertThat(json(route(ours, "{\"a\":19.99,\"b\":19.90,\"c\":20.00}"), false))
                .isEqualTo("{\"a\":19.99,\"b\":19.9,\"c\":20.0}");
    }

    @Property(tries = 500, seed = "3")
    void jsonConverterWritesTheSameBytes(@ForAll("orders") String order, @ForAll boolean withSchema) {
        assertThat(json(route(ours, order), withSchema)).isEqualTo(json(route(stock, order), withSchema));
    }

    @Property(tries = 500, seed = "3")
    void everyOrderHasTheAvroSchemaThatTheStockRouterRegistered(@ForAll("orders") String order) {
        assertThat(avroSchema(ours, order)).isEqualTo(avroSchema(stock, ORDER.formatted(1.5, 1.5, 1.5)));
    }

    @Provide
    Arbitrary<String> orders() {
        Arbitrary<String> prices = Combinators.combine(
                        Arbitraries.longs().between(-999_999_999_999_999L, 999_999_999_999_999L),
                        Arbitraries.integers().between(1, 8),
                        Arbitraries.integers().between(0, 20))
                .as((units, scale, zeros) -> BigDecimal.valueOf(units, scale).toPlainString() + "0".repeat(zeros));
        return prices.list().ofSize(3).map(three -> ORDER.formatted(three.toArray()));
    }

    static String json(SourceRecord record, boolean withSchema) {
        try (JsonConverter converter = new JsonConverter()) {
            converter.configure(Map.of("schemas.enable", withSchema), false);
            return new String(converter.fromConnectData(record.topic(), record.valueSchema(), record.value()), UTF_8);
        }
    }

    private Schema avroSchema(EventRouter<SourceRecord> router, String document) {
        return avro.fromConnectSchema(route(router, document).valueSchema());
    }

    private static SourceRecord route(EventRouter<SourceRecord> router, String document) {
        return router.apply(OutboxRow.aStockRow().with("payload", document).record());
    }

    private static EventRouter<SourceRecord> expanding(EventRouter<SourceRecord> router) {
        router.configure(Map.of("table.expand.json.payload", "true"));
        return router;
    }
}
