package io.outboxcdc.pipeline.check;

import io.outboxcdc.pipeline.Problem;
import io.outboxcdc.pipeline.model.Pipeline;
import io.outboxcdc.sql.internal.task.ConnectorDefaults;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

class SettingChecksTest {

    private static final Path SHIPPED = Path.of("..", "connector-configs");

    static List<Path> shippedFiles() throws IOException {
        try (Stream<Path> files = Files.list(SHIPPED)) {
            return files.filter(file -> file.toString().endsWith(".json")).toList();
        }
    }

    @ParameterizedTest
    @MethodSource("shippedFiles")
    void aShippedFileHasNoFindings(Path file) throws IOException {
        assertThat(findings(Shipped.read(file))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "errors.tolerance, all, rows that fail are dropped",
        "slot.drop.on.stop, true, are lost",
        "slot.drop.on.stop, True, are lost",
        "slot.drop.on.stop, 'true ', are lost",
        "errors.tolerance, 'all ', are dropped",
        "errors.tolerance, ALL, are dropped",
        "lsn.flush.mode, ' Connector_And_Driver', the slot can pass",
        "key.converter, 'JsonConverter ', quotes around",
        "lsn.flush.mode, connector_and_driver, the slot can pass what Kafka has",
        "offset.mismatch.strategy, trust_slot, skipped",
        "event.processing.failure.handling.mode, warn, is skipped",
        "skipped.operations, 'c,u,d,t', every new row of the outbox is dropped",
        "table.include.list, public.outbox_v2, table public.outbox is left out",
        "transforms, '', no known outbox router",
        "schema.include.list, sales, table public.outbox is left out",
        "value.converter, org.apache.kafka.connect.json.JsonConverter, quotes around",
        "header.converter, org.apache.kafka.connect.json.JsonConverter, quotes around each header",
        "database.password, hunter2, exposes it",
        "producer.override.sasl.jaas.config, 'a.B required username=\"u\" password=\"hunter2\";', exposes it",
        "value.converter.schema.registry.url, http://user:hunter2@registry, exposes it"
    })
    void settingsThatLoseEventsOrExposeASecretAreErrors(String setting, String value, String why) throws IOException {
        Map<String, String> settings = Shipped.tuned();
        settings.put(setting, value);

        assertThat(findings(settings)).singleElement().satisfies(finding -> {
            assertThat(finding.blocksDeployment()).isTrue();
            assertThat(finding.code()).isEqualTo(setting);
            assertThat(finding.cause()).contains(why);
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
        assertThat(Checks.run(Shipped.with("table.include.list=", setting + "=" + value), Facts.none("outbox")))
                .extracting(Problem::code)
                .isEqualTo(leftOut ? List.of(setting) : List.of());
    }

    @ParameterizedTest
    @CsvSource({
        "outbox-connector.json, 5, true",
        "outbox-connector.json, 2, true",
        "mysql/outbox-connector.json, 5, true",
        "outbox-connector.json, 1, false"
    })
    void severalRequestsInFlightAreRefusedEvenWithIdempotence(String file, String requests, boolean refused)
            throws IOException {
        String key = "producer.override.max.in.flight.requests.per.connection";
        Map<String, String> settings = Shipped.read(SHIPPED.resolve(file));
        settings.put(key, requests);
        settings.put("producer.override.enable.idempotence", "true");

        assertThat(findings(settings))
                .filteredOn(Problem::blocksDeployment)
                .extracting(Problem::code)
                .isEqualTo(refused ? List.of(key) : List.of());
    }

    @Test
    void whileARouterReadsTwoOutboxesTheConnectorMayReadOne() throws IOException {
        Map<String, String> settings = Shipped.tuned();
        settings.put("transforms.outbox.table.include.list", "public.outbox,public.outbox_v2");

        assertThat(findings(settings)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"heartbeat.interval.ms", "value.converter"})
    void aMissingSettingWhoseDefaultIsLessSafeIsAnAdvice(String setting) throws IOException {
        Map<String, String> settings = Shipped.tuned();
        settings.remove(setting);

        assertThat(findings(settings)).singleElement().satisfies(finding -> {
            assertThat(finding.code()).isEqualTo(setting);
            assertThat(finding.blocksDeployment()).isFalse();
        });
    }

    @ParameterizedTest
    @CsvSource({"io.debezium.connector.postgresql.PostgresConnector", "PostgresConnector"})
    void debeziumsOwnClassIsAnAdvice(String name) throws IOException {
        Map<String, String> settings = Shipped.tuned();
        settings.put("connector.class", name);
        assertThat(findings(settings))
                .as("the defaults that only OutboxConnector changes")
                .extracting(Problem::code)
                .contains(
                        "message.prefix.include.list",
                        "publication.autocreate.mode",
                        "event.converting.failure.handling.mode");
        settings.putAll(ConnectorDefaults.addTo(settings));
        settings.put("heartbeat.action.query", "SELECT pg_logical_emit_message(false, 'heartbeat', '')");
        settings.put("database.initial.statements", "SELECT pg_logical_emit_message(true, 'heartbeat', '')");

        assertThat(findings(settings)).singleElement().satisfies(finding -> {
            assertThat(finding.code()).isEqualTo("connector.class");
            assertThat(finding.blocksDeployment()).isFalse();
        });
    }

    @Test
    void whereAColumnNamesThePartitionTheRouterHasToKnowHowManyThereAre() throws IOException {
        Map<String, String> settings = Shipped.tuned();
        settings.put("transforms.outbox.table.fields.additional.placement", "region:header,shard : Partition");

        assertThat(findings(settings)).singleElement().satisfies(finding -> {
            assertThat(finding.code()).isEqualTo("topic.partitions");
            assertThat(finding.blocksDeployment()).isFalse();
        });

        settings.put("transforms.outbox.topic.partitions", "6");
        assertThat(findings(settings)).isEmpty();
    }

    @Test
    void anExpandedPayloadIsForAConverterThatWritesStructures() throws IOException {
        Map<String, String> settings = Shipped.tuned();
        settings.put("transforms.outbox.table.expand.json.payload", "True");
        assertThat(findings(settings)).isEmpty();

        settings.put("value.converter", "org.apache.kafka.connect.json.JsonConverter");
        assertThat(findings(settings))
                .extracting(Problem::code, Problem::blocksDeployment)
                .containsExactly(tuple("value.converter.decimal.format", false));

        settings.put("value.converter.decimal.format", "numeric");

        assertThat(findings(settings)).isEmpty();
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
        Findings out = new Findings(new ArrayList<>(), "table public.outbox");
        ConverterChecks.column(Shipped.with("value.converter=" + converter), "value", type, out);

        assertThat(out.all()).hasSize(harmful ? 1 : 0);
    }

    @Test
    void aByteaIdNeedsAnotherHeaderConverterOnlyUnderDebeziumsClass() {
        Findings out = new Findings(new ArrayList<>(), "table public.outbox");
        ConverterChecks.column(Shipped.with(), "header", "bytea", out);
        assertThat(out.all()).isEmpty();

        ConverterChecks.column(Shipped.with("connector.class=PostgresConnector"), "header", "bytea", out);
        assertThat(out.all())
                .extracting(Problem::fix)
                .singleElement()
                .asString()
                .contains("SimpleHeaderConverter");
    }

    @Test
    void messagesThatTheConnectorHoldsBackAreLostToTheRouter() throws IOException {
        Map<String, String> settings = Shipped.tuned();
        settings.put("transforms.outbox.message.prefix", "outbox");
        settings.put("message.prefix.include.list", "orders");

        assertThat(findings(settings))
                .singleElement()
                .satisfies(finding -> assertThat(finding.blocksDeployment()).isTrue());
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

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            heartbeat.interval.ms=1000                                | outbox  | false
            transforms.outbox.message.prefix=a.b,c                    | a.b,c   | true
            transforms.outbox.message.prefix=a.b                      | axb     | false
            message.prefix.include.list=audit                         | audit   | true
            message.prefix.exclude.list=audit                         | other   | true
            transforms.outbox.type=DecodeLogicalDecodingMessageContent | any     | true
            """)
    void aLogicalMessageIsReadOnlyIfTheFileAsksForIt(String setting, String prefix, boolean read) {
        assertThat(Shipped.with(setting)
                        .settings()
                        .excludedBy("message.prefix", prefix)
                        .isEmpty())
                .isEqualTo(read);
    }

    @Test
    void safeValuesMayHaveAnyCaseAndSurroundingSpace() {
        Pipeline pipeline = Shipped.with(
                "snapshot.mode=NO_DATA ",
                "event.processing.failure.handling.mode= Fail",
                "publication.autocreate.mode=Disabled");

        assertThat(findings(pipeline.settings().raw())).isEmpty();
    }

    private static List<Problem> findings(Map<String, String> settings) {
        return Checks.run(Pipeline.of(settings), Facts.none("outbox"));
    }
}
