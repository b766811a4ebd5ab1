package io.outboxcdc.router.internal.connector.hold;

import io.outboxcdc.router.internal.smt.config.Settings;
import io.outboxcdc.router.internal.smt.validate.SettingsReader;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Timestamp;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Collections;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

class StoredChangeTest {

    private static final SourceRecord POSITION =
            new SourceRecord(Map.of("server", "s"), Map.of("lsn", 7L), "heartbeat", null, null);

    static Stream<Arguments> columns() {
        Schema point = SchemaBuilder.struct().field("x", Schema.FLOAT64_SCHEMA).build();
        return Stream.of(
                Arguments.of(
                        SchemaBuilder.string()
                                .name("json")
                                .version(1)
                                .doc("d")
                                .parameter("a", "b")
                                .build(),
                        "é😀".repeat(9_000)),
                Arguments.of(
                        SchemaBuilder.string()
                                .optional()
                                .defaultValue("default")
                                .build(),
                        null),
                Arguments.of(Schema.BYTES_SCHEMA, new byte[] {0, -1}),
                Arguments.of(Schema.BYTES_SCHEMA, ByteBuffer.wrap(new byte[] {1, 2, 3}, 1, 2)),
                Arguments.of(Schema.BOOLEAN_SCHEMA, true),
                Arguments.of(Schema.INT8_SCHEMA, Byte.MIN_VALUE),
                Arguments.of(Schema.INT16_SCHEMA, Short.MIN_VALUE),
                Arguments.of(Schema.INT32_SCHEMA, Integer.MAX_VALUE),
                Arguments.of(Schema.INT64_SCHEMA, Long.MIN_VALUE),
                Arguments.of(Schema.FLOAT32_SCHEMA, 0.1f),
                Arguments.of(Decimal.schema(2), new BigDecimal("-1.5E+30")),
                Arguments.of(Timestamp.SCHEMA, Date.from(Instant.ofEpochMilli(-1))),
                Arguments.of(SchemaBuilder.array(point).build(), List.of(new Struct(point).put("x", Double.NaN))),
                Arguments.of(
                        SchemaBuilder.map(Schema.STRING_SCHEMA, Schema.OPTIONAL_STRING_SCHEMA)
                                .build(),
                        Collections.singletonMap("k", null)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("columns")
    void aChangeIsRestoredExactlyWithTheTimeAndOffsetOfItsRelease(Schema column, @Nullable Object value) {
        Schema schema = SchemaBuilder.struct()
                .field("column", column)
                .field("ts_ms", Schema.INT64_SCHEMA)
                .build();
        Struct change = new Struct(schema).put("column", value).put("ts_ms", 1L);
        SourceRecord held = new SourceRecord(Map.of(), Map.of(), "topic", schema, change);
        held.headers().addString("typed", "a").add("untyped", 1, null);

        SourceRecord released = StoredChange.read(
                StoredChange.write(held),
                StoredLayout.of(new StoredLayout(schema, Optional.empty()).toBytes())
                        .schema(),
                POSITION,
                2);

        assertThat(released.value()).isEqualTo(change.put("ts_ms", 2L));
        assertThat(released.headers()).isEqualTo(held.headers());
        assertThat(released.topic()).isEqualTo("topic");
        assertThat(released.sourceOffset()).isEqualTo(POSITION.sourceOffset());
    }

    @Test
    void theStoredFormatStaysReadable() {
        Schema schema = SchemaBuilder.struct().field("n", Schema.INT32_SCHEMA).build();

        SourceRecord released = StoredChange.read(HexFormat.of().parseHex("01540174520149ac0200"), schema, POSITION, 0);

        assertThat(released.value()).isEqualTo(new Struct(schema).put("n", 300));
    }

    @Test
    void theColumnSettingsFollowTheSchemaThatEarlierReleasesRead() {
        Settings.Columns columns = SettingsReader.read(Map.of(
                        "table.field.event.headers",
                        "h",
                        "table.field.event.timestamp",
                        "at",
                        "event.type.header",
                        "type",
                        "table.fields.additional.placement",
                        "a:header:b,c:envelope"))
                .columns();
        StoredLayout layout = new StoredLayout(Schema.STRING_SCHEMA, Optional.of(columns));
        StoredLayout earlier = new StoredLayout(Schema.STRING_SCHEMA, Optional.empty());

        assertThat(StoredLayout.of(layout.toBytes())).isEqualTo(layout);
        assertThat(StoredLayout.of(earlier.toBytes())).isEqualTo(earlier);
        assertThat(layout.toBytes()).startsWith(earlier.toBytes());
    }
}
