package io.outboxcdc.router;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.debezium.schema.SchemaFactory;
import io.debezium.schema.SchemaNameAdjuster;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.Converter;
import org.apache.kafka.connect.storage.HeaderConverter;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

import static io.outboxcdc.router.ChainUnderTest.PAYLOAD;
import static io.outboxcdc.router.ChainUnderTest.PLAIN;
import static io.outboxcdc.router.ChainUnderTest.apicurio;
import static io.outboxcdc.router.ChainUnderTest.converter;
import static io.outboxcdc.router.ChainUnderTest.expanding;
import static io.outboxcdc.router.ChainUnderTest.send;
import static io.outboxcdc.router.ChainUnderTest.text;
import static io.outboxcdc.router.OutboxRow.aRow;
import static org.assertj.core.api.Assertions.assertThat;

/** Dead letters and heartbeats pass every converter of Kafka, Debezium and Apicurio, and the usual transforms. */
class ConverterMatrixTest {

    private static final StubRegistry REGISTRY = new StubRegistry();
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final List<String> FOR_ANY_PART = List.of(
            "storage.StringConverter",
            "json.JsonConverter",
            "json.JsonConverter schemas.enable=false",
            "converters.ByteArrayConverter",
            "converters.BooleanConverter",
            "converters.ShortConverter",
            "converters.IntegerConverter",
            "converters.LongConverter",
            "converters.FloatConverter",
            "converters.DoubleConverter",
            "io.debezium.converters.ByteArrayConverter",
            "io.debezium.converters.BinaryDataConverter",
            "io.debezium.converters.BinaryDataConverter delegate.converter.type=org.apache.kafka.connect.json.JsonConverter");
    private static final List<SourceRecord> INVALID = List.of(
            aRow().with("aggregate_id", null)
                    .with("payload", Schema.BYTES_SCHEMA, ByteBuffer.wrap(new byte[] {0, -1}))
                    .record(),
            aRow().with("aggregate_type", "no topic").with("payload", PAYLOAD).record(),
            aRow().with("aggregate_id", Schema.INT64_SCHEMA, 42L)
                    .with("payload", null)
                    .record());

    @AfterAll
    static void stopRegistry() {
        REGISTRY.close();
    }

    static Stream<String> converters() {
        return Stream.concat(
                FOR_ANY_PART.stream(),
                Stream.of(
                        PLAIN,
                        "io.debezium.converters.CloudEventsConverter",
                        apicurio("AvroConverter", REGISTRY),
                        apicurio("ExtJsonConverter", REGISTRY),
                        apicurio("SerdeBasedConverter", REGISTRY)
                                + " apicurio.registry.converter.serializer=io.apicurio.registry.serde.avro.AvroKafkaSerializer"
                                + " apicurio.registry.converter.deserializer=io.apicurio.registry.serde.avro.AvroKafkaDeserializer"));
    }

    @Test
    void aByteaIdIsReadable() {
        SourceRecord row = aRow().with("id", Schema.BYTES_SCHEMA, ByteBuffer.wrap(new byte[] {0, -1}))
                .record();
        ChainUnderTest chain = new ChainUnderTest();
        assertThat(ChainUnderTest.text(RouterUnderTest.header(chain.build().apply(row), "id")))
                .isEqualTo("\\x00ff");

        chain.header = ChainUnderTest.headerConverter("storage.SimpleHeaderConverter");
        assertThat(ChainUnderTest.text(RouterUnderTest.header(chain.build().apply(row), "id")))
                .isEqualTo("AP8=");
    }

    @Test
    void lettersAreWholeWithEveryCombinationOfConverters() throws IOException {
        List<Converter> keys =
                converters().map(plugin -> converter(plugin, true)).toList();
        List<HeaderConverter> headers = Stream.concat(FOR_ANY_PART.stream(), Stream.of("storage.SimpleHeaderConverter"))
                .map(ChainUnderTest::headerConverter)
                .toList();
        ChainUnderTest chain = new ChainUnderTest();
        int row = 0;
        for (String value : converters().toList()) {
            chain.value(value);
            for (Converter key : keys) {
                for (HeaderConverter header : headers) {
                    chain.key = key;
                    chain.header = header;
                    assertWhole(chain, INVALID.get(row++ % INVALID.size()), "outbox.dead-letter");
                }
            }
        }
    }

    @ParameterizedTest
    @MethodSource("converters")
    void heartbeatsKeepTheirOffset(String plugin) {
        ChainUnderTest chain =
                new ChainUnderTest().then("ExtractField$Value field=n").value(plugin);
        Schema schema = SchemaFactory.get().heartbeatValueSchema(SchemaNameAdjuster.NO_OP);
        SourceRecord heartbeat =
                new SourceRecord(Map.of(), Map.of("lsn", 7L), "beat", schema, new Struct(schema).put("ts_ms", 1L));

        assertThat(chain.build().apply(heartbeat)).returns(heartbeat.sourceOffset(), SourceRecord::sourceOffset);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Cast$Value spec=int32",
                "Cast$Key spec=int64",
                "DropHeaders headers=id,outbox.error.reason",
                "ExtractField$Value field=n",
                "ExtractField$Key field=n",
                "Filter",
                "Flatten$Value",
                "HeaderFrom$Value fields=n headers=n operation=move",
                "HoistField$Value field=data",
                "HoistField$Key field=id",
                "InsertField$Value topic.field=t",
                "InsertHeader header=id value.literal=other",
                "MaskField$Value fields=n",
                "ReplaceField$Value exclude=n",
                "SetSchemaMetadata$Value schema.name=Order",
                "TimestampConverter$Value target.type=unix format=yyyy",
                "ValueToKey fields=n",
                "RegexRouter regex=.* replacement=a/b",
                "io.debezium.transforms.HeaderToValue headers=id fields=id operation=move",
                "io.debezium.transforms.ExtractNewRecordState",
                "io.debezium.transforms.partitions.PartitionRouting partition.payload.fields=n partition.topic.num=3"
            })
    void lettersAreWholeAfterATransformAndStillRenamed(String transform) throws IOException {
        ChainUnderTest chain = new ChainUnderTest()
                .then(transform)
                .then("RegexRouter regex=(.*) replacement=eu.$1")
                .then("TimestampRouter timestamp.format=yyyy");

        for (SourceRecord row : INVALID) {
            assertWhole(chain, row, "eu.outbox.dead-letter-2024");
        }
    }

    @Test
    void anAcceptedEventHasTheBytesAndHeadersThatConnectWouldWrite() {
        for (String plugin : List.of(
                "json.JsonConverter", apicurio("AvroConverter", REGISTRY), apicurio("ExtJsonConverter", REGISTRY))) {
            ChainUnderTest chain = expanding().value(plugin);
            for (String payload : List.of(PAYLOAD, "not JSON")) {
                SourceRecord routed = chain.alone.route(aRow().with("payload", payload));
                RecordHeaders added = new RecordHeaders();
                byte[] expected =
                        chain.value.fromConnectData(routed.topic(), added, routed.valueSchema(), routed.value());

                SourceRecord sent = send(chain.build(), payload);

                assertThat(sent.value()).isEqualTo(expected);
                assertThat(sent.timestamp()).isEqualTo(routed.timestamp());
                assertThat(sent.headers()).hasSize(routed.headers().size() + added.toArray().length);
            }
        }
    }

    private static void assertWhole(ChainUnderTest chain, SourceRecord row, String topic) throws IOException {
        SourceRecord expected = Objects.requireNonNull(chain.alone.router.apply(row));

        SourceRecord letter = Objects.requireNonNull(chain.build().apply(row));

        assertThat(letter.topic()).isEqualTo(topic);
        assertThat(letter.sourceOffset()).isEqualTo(row.sourceOffset());
        // Avro puts the length first.
        assertThat(unquoted(letter.value())).as("%s", chain.value).endsWith((String) expected.value());
        assertThat(expected.key() == null || letter.key() != null)
                .as("%s", chain.key)
                .isTrue();
        for (Header header : expected.headers()) {
            assertThat(unquoted(RouterUnderTest.header(letter, header.key())))
                    .as("%s", chain.header)
                    .isEqualTo(header.value());
        }
    }

    private static String unquoted(@Nullable Object bytes) throws IOException {
        String text = text(bytes);
        if (text.startsWith("{\"schema")) {
            return JSON.readTree(text).path("payload").asText();
        }
        return text.startsWith("\"") ? JSON.readTree(text).asText() : text;
    }
}
