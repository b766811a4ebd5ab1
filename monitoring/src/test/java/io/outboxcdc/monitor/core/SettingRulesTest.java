package io.outboxcdc.monitor.core;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;

class SettingRulesTest {

    private static final Path SHIPPED = Path.of("..", "connector-configs");

    static List<Path> shippedFiles() throws IOException {
        try (Stream<Path> files = Files.list(SHIPPED)) {
            return files.filter(file -> file.toString().endsWith(".json")).toList();
        }
    }

    @ParameterizedTest
    @MethodSource("shippedFiles")
    void aShippedFileHasNothingToMend(Path file) throws IOException {
        assertThat(SettingRules.findings(settings(file))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "errors.tolerance, all, rows that fail are dropped",
        "slot.drop.on.stop, true, what is written while it is stopped is lost",
        "lsn.flush.mode, connector_and_driver, the slot can pass what Kafka has",
        "offset.mismatch.strategy, trust_slot, events are skipped in silence",
        "event.processing.failure.handling.mode, warn, is skipped",
        "skipped.operations, 'c,u,d,t', every new row of the outbox is dropped",
        "table.include.list, public.outbox_v2, table public.outbox is left out",
        "transforms, '', no router makes events",
        "schema.include.list, sales, table public.outbox is left out",
        "snapshot.mode, initial, rows that the slot held before are lost",
        "value.converter, org.apache.kafka.connect.json.JsonConverter, quotes around it",
        "value.converter, org.apache.kafka.connect.converters.ByteArrayConverter, the first heartbeat stops the task",
        "header.converter, org.apache.kafka.connect.json.JsonConverter, quotes around each header",
        "database.password, hunter2, shows it to everybody",
        "producer.override.sasl.jaas.config, 'a.B required username=\"u\" password=\"hunter2\";', shows it to everybody",
        "value.converter.schema.registry.url, http://user:hunter2@registry, shows it to everybody"
    })
    void whatLosesEventsOrShowsASecretIsHarmful(String setting, String value, String why) throws IOException {
        Map<String, String> settings = settings(SHIPPED.resolve("outbox-connector.json"));
        settings.put(setting, value);

        assertThat(SettingRules.findings(settings)).singleElement().satisfies(finding -> {
            assertThat(finding.harmful()).isTrue();
            assertThat(finding.setting()).isEqualTo(setting);
            assertThat(finding.why()).contains(why);
            assertThat(finding.toString()).doesNotContain("hunter2");
        });
    }

    @ParameterizedTest
    @CsvSource({
        "table.include.list, 'sales.orders, PUBLIC\\.outbox', false",
        "table.include.list, 'public\\.out.*', false",
        "table.include.list, public.out, true",
        "table.include.list, '', false",
        "table.include.list, '${env:TABLES}', false",
        "table.include.list, '(', false",
        "table.exclude.list, 'public\\.(?!outbox).*', false",
        "table.exclude.list, 'public\\..*', true",
        "schema.include.list, 'sales,public', false",
        "schema.exclude.list, public, true",
        "skipped.operations, none, false",
        "skipped.operations, 'u, C', true"
    })
    void anOutboxIsLeftOutAsDebeziumReadsItsLists(String setting, String value, boolean leftOut) {
        assertThat(CaptureRules.ofOutbox(Map.of(setting, value), "public.\"outbox\"")
                        .isPresent())
                .isEqualTo(leftOut);
    }

    @Test
    void whileARouterReadsTwoOutboxesTheConnectorMayReadOne() throws IOException {
        Map<String, String> settings = settings(SHIPPED.resolve("outbox-connector.json"));
        settings.put("transforms.outbox.table.include.list", "public.outbox,public.outbox_v2");

        assertThat(SettingRules.findings(settings)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "heartbeat.action.query",
        "database.initial.statements",
        "message.prefix.include.list",
        "publication.autocreate.mode",
        "event.converting.failure.handling.mode",
        "value.converter"
    })
    void aMissingSettingWhoseDefaultIsLessSafeIsAnAdvice(String setting) throws IOException {
        Map<String, String> settings = settings(SHIPPED.resolve("outbox-connector.json"));
        settings.remove(setting);

        assertThat(SettingRules.findings(settings)).singleElement().satisfies(finding -> {
            assertThat(finding.setting()).isEqualTo(setting);
            assertThat(finding.harmful()).isFalse();
        });
    }

    @ParameterizedTest
    @CsvSource({"io.debezium.connector.postgresql.PostgresConnector", "PostgresConnector"})
    void debeziumsOwnClassIsAnAdvice(String name) throws IOException {
        Map<String, String> settings = settings(SHIPPED.resolve("outbox-connector.json"));
        settings.put("connector.class", name);

        assertThat(SettingRules.findings(settings)).singleElement().satisfies(finding -> {
            assertThat(finding.setting()).isEqualTo("connector.class");
            assertThat(finding.harmful()).isFalse();
        });
    }

    @Test
    void whereAColumnNamesThePartitionTheRouterHasToKnowHowManyThereAre() throws IOException {
        Map<String, String> settings = settings(SHIPPED.resolve("outbox-connector.json"));
        settings.put("transforms.outbox.table.fields.additional.placement", "region:header,shard : Partition");

        assertThat(SettingRules.findings(settings)).singleElement().satisfies(finding -> {
            assertThat(finding.setting()).isEqualTo("topic.partitions");
            assertThat(finding.harmful()).isFalse();
        });

        settings.put("transforms.outbox.topic.partitions", "6");
        assertThat(SettingRules.findings(settings)).isEmpty();
    }

    @Test
    void anExpandedPayloadIsForAConverterThatWritesStructures() throws IOException {
        Map<String, String> settings = settings(SHIPPED.resolve("outbox-connector.json"));
        settings.put("value.converter", "org.apache.kafka.connect.json.JsonConverter");
        settings.put("transforms.outbox.table.expand.json.payload", "true");

        assertThat(SettingRules.findings(settings)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "org.apache.kafka.connect.storage.StringConverter, bytea, true",
        "org.apache.kafka.connect.storage.StringConverter, jsonb, false",
        "org.apache.kafka.connect.converters.ByteArrayConverter, jsonb, true",
        "org.apache.kafka.connect.converters.ByteArrayConverter, bytea, false",
        "io.outboxcdc.router.OutboxConverter, bytea, false"
    })
    void aConverterHasToTakeThePayloadsType(String converter, String type, boolean harmful) {
        assertThat(ConverterRules.ofPayload(Map.of("value.converter", converter), type)
                        .isPresent())
                .isEqualTo(harmful);
    }

    @Test
    void messagesThatTheConnectorHoldsBackAreLostToTheRouter() throws IOException {
        Map<String, String> settings = settings(SHIPPED.resolve("outbox-connector-table-free.json"));
        settings.put("message.prefix.include.list", "orders");

        assertThat(SettingRules.findings(settings))
                .singleElement()
                .satisfies(finding -> assertThat(finding.harmful()).isTrue());
    }

    @ParameterizedTest
    @CsvSource({
        "database.password, hunter2, ********",
        "database.password, ${env:OUTBOX_DB_PASSWORD}, ${env:OUTBOX_DB_PASSWORD}",
        "value.converter.schema.registry.url, http://user:hunter2@registry, http://user:********@registry",
        "value.converter.basic.auth.credentials.source, USER_INFO, USER_INFO",
        "producer.override.sasl.oauthbearer.token.endpoint.url, https://idp/token, https://idp/token",
        "slot.name, outbox, outbox"
    })
    void aSecretIsShownAsAsterisksAndAReferenceAsItIs(String setting, String value, String shown) {
        assertThat(SecretRules.shown(setting, value)).isEqualTo(shown);
    }

    private static Map<String, String> settings(Path file) throws IOException {
        return new TreeMap<>(new ObjectMapper().readValue(file.toFile(), new TypeReference<Map<String, String>>() {}));
    }
}
