package io.outboxcdc.operations.deploy;

import io.outboxcdc.pipeline.check.Checks;
import io.outboxcdc.pipeline.check.Facts;
import io.outboxcdc.pipeline.model.ConnectorSettings;
import io.outboxcdc.pipeline.model.Pipeline;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.transforms.Transformation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.HashMap;
import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

/** Compares the check with what Kafka's transforms do to a heartbeat. */
class HeartbeatRejectionTest {

    private final Map<String, String> settings = new HashMap<>(Map.of(
            "connector.class", "io.debezium.connector.postgresql.PostgresConnector",
            "topic.prefix", "shop",
            "heartbeat.interval.ms", "1000",
            "transforms", "outbox,t",
            "transforms.outbox.type", "io.outboxcdc.router.OutboxRouter"));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            HeaderFrom$Value         | fields=tenant headers=tenant operation=copy
            HeaderFrom$Value         | fields=ts_ms headers=time operation=copy
            HeaderFrom$Key           | fields=ts_ms headers=time operation=move
            ExtractField$Value       | field=payload
            ExtractField$Key         | field=serverName
            ValueToKey               | fields=tenant
            Cast$Value               | spec=int32
            Cast$Key                 | spec=string
            Cast$Value               | spec=n:int32
            TimestampConverter$Value | target.type=unix
            TimestampConverter$Value | target.type=unix field=at
            Flatten$Value            | delimiter=_
            HoistField$Value         | field=data
            InsertField$Value        | static.field=a static.value=b
            MaskField$Value          | fields=card
            ReplaceField$Value       | include=tenant
            SetSchemaMetadata$Value  | schema.name=n
            TimestampRouter          | timestamp.format=yyyy
            """)
    @SuppressWarnings("unchecked") // a transform takes any kind of record
    void exactlyTheTransformsThatThrowAreRefused(String type, String options) throws Exception {
        configure(type, options);
        try (Transformation<SourceRecord> transform =
                Utils.newInstance(settings.get("transforms.t.type"), Transformation.class)) {
            transform.configure(
                    new ConnectorSettings(settings).under("transforms.t.").raw());

            assertThat(isRefused()).isEqualTo(catchThrowable(() -> transform.apply(heartbeat())) != null);
        }
    }

    @Test
    void outboxConnectorShieldsOnlyTheTransformsAfterItsRouter() {
        configure("ExtractField$Value", "field=payload");
        settings.put("connector.class", "io.outboxcdc.router.OutboxConnector");
        assertThat(isRefused()).isFalse();

        settings.put("transforms", "t,outbox");
        assertThat(isRefused()).isTrue();

        settings.remove("heartbeat.interval.ms");
        assertThat(isRefused()).isFalse();
    }

    private void configure(String type, String options) {
        settings.put("transforms.t.type", "org.apache.kafka.connect.transforms." + type);
        for (String option : options.split(" ", -1)) {
            String[] pair = option.split("=", 2);
            settings.put("transforms.t." + pair[0], pair[1]);
        }
    }

    private boolean isRefused() {
        return Checks.run(Pipeline.of(settings), Facts.none("shop")).stream()
                .anyMatch(finding -> finding.code().equals("HEARTBEAT_REJECTED") && finding.blocksDeployment());
    }

    private static SourceRecord heartbeat() {
        Schema key =
                SchemaBuilder.struct().field("serverName", Schema.STRING_SCHEMA).build();
        Schema value =
                SchemaBuilder.struct().field("ts_ms", Schema.INT64_SCHEMA).build();
        return new SourceRecord(
                Map.of(),
                Map.of(),
                "__debezium-heartbeat.shop",
                0,
                key,
                new Struct(key).put("serverName", "shop"),
                value,
                new Struct(value).put("ts_ms", 1L));
    }
}
