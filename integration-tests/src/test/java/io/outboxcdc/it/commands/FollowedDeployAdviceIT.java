package io.outboxcdc.it.commands;

import io.outboxcdc.it.fixture.CommandResult;
import io.outboxcdc.it.fixture.ConnectCalls;
import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.OperatedPipeline;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.PrintedAdvice;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Obeys {@code doctor} and {@code deploy} on running connectors, beside a stock Debezium connector that must keep delivering. */
@Tag("full")
class FollowedDeployAdviceIT extends OperatedPipeline {

    private static final String NEIGHBOUR = "crm";
    private static final String PAYLOAD = "{\"a\": 1}";

    private final List<UUID> written = new ArrayList<>();

    @TempDir
    Path folder;

    @BeforeAll
    static void startNeighbour() throws SQLException {
        ConnectorVariant stock = ConnectorVariant.named(NEIGHBOUR)
                .with("connector.class", "io.debezium.connector.postgresql.PostgresConnector")
                .with("transforms.outbox.type", "io.debezium.transforms.outbox.EventRouter")
                .with("transforms.outbox.route.by.field", "aggregate_type")
                .with("transforms.outbox.table.field.event.key", "aggregate_id");
        stock.createTable(outbox, "jsonb");
        stock.deploy(connect());
    }

    @AfterEach
    void theNeighbourStillDelivers() throws SQLException {
        topics.await("outbox.event." + NEIGHBOUR, insert(NEIGHBOUR, PAYLOAD), SOON);
        connect().names().stream().filter(name -> !name.equals(NEIGHBOUR)).forEach(connect()::delete);
        await().atMost(SOON)
                .ignoreExceptions()
                .untilAsserted(() -> outbox.execute("SELECT pg_drop_replication_slot(slot_name)"
                        + " FROM pg_replication_slots WHERE slot_name NOT IN ('crm', 'outbox')"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"settings_ours", "settings_debezium"})
    void theAdvisedSettingsAreDeployedWithoutALoss(String name) throws Exception {
        Map<String, String> unsafe = Map.of(
                "errors.tolerance", "all",
                "event.processing.failure.handling.mode", "skip",
                "event.converting.failure.handling.mode", "warn",
                "lsn.flush.mode", "manual",
                "offset.mismatch.strategy", "trust_offset",
                "publication.autocreate.mode", "all_tables",
                "snapshot.mode", "initial");
        List<String> omitted = List.of("heartbeat.interval.ms");
        Map<String, String> settings = create(name);
        settings.putAll(unsafe);
        settings.put("accept.unsafe.settings", String.join(",", unsafe.keySet()));
        settings.keySet().removeAll(omitted);
        settings.remove("message.prefix.include.list");
        outbox.execute("GRANT SELECT ON " + name + " TO outbox_cdc");
        start(name, settings);
        List<String> codes =
                Stream.concat(unsafe.keySet().stream(), omitted.stream()).toList();
        List<PrintedAdvice> findings = doctor(name);

        codes.forEach(code -> settings.putAll(PrintedAdvice.of(code, findings).settings()));
        settings.remove("accept.unsafe.settings");
        if (name.endsWith("debezium")) {
            String messages = "message.prefix.include.list";
            settings.put(messages, PrintedAdvice.of(messages, findings).first("set it to (\\S+),"));
            settings.putAll(PrintedAdvice.of("connector.class", findings).settings());
        }
        written.add(insert(name, PAYLOAD));
        deploy(name, settings).expect(0);

        assertThat(doctor(name))
                .extracting(PrintedAdvice::code)
                .doesNotContainAnyElementsOf(codes)
                .doesNotContain("connector.class", "TRANSACTION_VERSION");
        assertAllArriveInOrder(name);
    }

    @Test
    void aSecondPipelineGetsItsOwnNamesAndTheFirstKeepsDelivering() throws Exception {
        start("first", create("first"));
        Map<String, String> second = create("second");
        UUID waiting = insert("second", PAYLOAD);

        assertThat(deploy("first", second).expect(1).text()).contains("[CONNECTOR_NAME_TAKEN]", "--connector NAME");
        second.putAll(Map.of("slot.name", "first", "topic.prefix", "first"));
        assertThat(deploy("second", second).expect(1).text()).contains("[SLOT_SHARED]", "[SLOT_ACTIVE]", "own slot");
        second.put("slot.name", "second");
        assertThat(deploy("second", second).expect(1).text()).contains("[TOPIC_PREFIX_SHARED]", "own topic.prefix");
        second.put("topic.prefix", "second");
        deploy("second", second).expect(0);

        topics.await("outbox.event.second", waiting, SOON);
        assertAllArriveInOrder("first");
    }

    @Test
    void aDeletedConnectorIsDeployedAgainWithoutALoss() throws Exception {
        Map<String, String> settings = create("deleted");
        start("deleted", settings);
        connect().delete("deleted");
        await().atMost(SOON).until(() -> !outbox.slotIsRead("deleted"));
        written.add(insert("deleted", PAYLOAD));

        assertThat(PrintedAdvice.of("CONNECTOR_MISSING", doctor("deleted")).text())
                .contains("outboxctl deploy");
        deploy("deleted", settings).expect(0);

        assertAllArriveInOrder("deleted");
    }

    @Test
    void theAdvisedTopicSettingsKeepEveryRecord() throws Exception {
        String events = "outbox.event.topics";
        String letters = "topics.letters";
        kafka().createTopic(
                        events,
                        Map.of(
                                "cleanup.policy", "compact",
                                "max.message.bytes", "300000",
                                "message.timestamp.before.max.ms", "600000"));
        kafka().createTopic(letters, Map.of("retention.ms", "3600000", "retention.bytes", "1000000"));
        Map<String, String> settings = create("topics");
        settings.put(ConnectorVariant.ROUTER + "dead.letter.topic", letters);
        start("topics", settings);
        Map<String, String> topicOf = Map.of(
                "TOPIC_COMPACTED", events,
                "TOPIC_MAX_MESSAGE_BYTES", events,
                "TOPIC_TIMESTAMP_LIMIT", events,
                "DEAD_LETTERS_EXPIRE", letters);
        List<PrintedAdvice> findings = doctor("topics");

        for (Map.Entry<String, String> fault : topicOf.entrySet()) {
            for (Map.Entry<String, String> setting :
                    PrintedAdvice.of(fault.getKey(), findings).settings().entrySet()) {
                kafka().configure(fault.getValue(), setting.getKey(), setting.getValue());
            }
        }

        await().atMost(SOON)
                .untilAsserted(() -> assertThat(doctor("topics"))
                        .extracting(PrintedAdvice::code)
                        .doesNotContainAnyElementsOf(topicOf.keySet()));
        written.add(insert("topics", "\"" + "x".repeat(900_000) + "\""));
        assertAllArriveInOrder("topics");
    }

    @Test
    void theAdvisedKeysGiveANewTopicItsSizeLimit() throws Exception {
        Map<String, String> settings = create("large");
        settings.put(ConnectorVariant.ROUTER + "route.topic.allow.list", "large");
        settings.put(ConnectorVariant.ROUTER + "dead.letter.topic", "large.letters");
        settings.put(ConnectorVariant.ROUTER + "max.record.bytes", "1900000");
        settings.put("producer.override.max.request.size", "2000000");
        List<PrintedAdvice> findings = PrintedAdvice.in(
                deploy("large", settings, "--output=json").expect(1).json());

        settings.putAll(PrintedAdvice.of("TOPIC_MAX_MESSAGE_BYTES", findings).settings());
        deploy("large", settings).expect(0);

        written.add(insert("large", "\"" + "x".repeat(1_500_000) + "\""));
        assertAllArriveInOrder("large");
        assertThat(kafka().setting("outbox.event.large", "max.message.bytes")).isEqualTo("1900100");
    }

    @Test
    void anotherKeyIsRefusedUntilTheTopicIsDrainedAndTheChangeAccepted() throws Exception {
        String topic = "outbox.event.keys";
        Map<String, String> settings = create("keys");
        start("keys", settings);
        settings.put(ConnectorVariant.ROUTER + "table.field.event.key", "aggregate_type");

        String refusal = deploy("keys", settings).expect(1).text();
        assertAllArriveInOrder("keys");
        assertThat(refusal).contains("[KEYS_CHANGE]", "--accept KEYS_CHANGE");
        deploy("keys", settings, "--accept", "KEYS_CHANGE").expect(0);
        topics.await(topic, insert("keys", PAYLOAD), SOON);

        assertThat(topics.records(topic))
                .extracting(record -> new String(record.key(), StandardCharsets.UTF_8))
                .containsExactlyInAnyOrder("1", "1", "keys");
    }

    /** Creates a table with its publication and slot. The name's ending selects Debezium's connector class. */
    private static Map<String, String> create(String name) throws Exception {
        ConnectorVariant variant = ConnectorVariant.named(name);
        variant.createTable(outbox, "jsonb");
        return ConnectorVariant.settings((name.endsWith("debezium") ? variant.withDebeziumsClass() : variant).json());
    }

    /** Bypasses the checks of {@code deploy}, as curl does. */
    private void start(String name, Map<String, String> settings) throws SQLException {
        connect().put(name, ConnectorVariant.json(settings));
        ConnectCalls.awaitRunning(connect(), name, SOON);
        await().atMost(SOON).until(() -> outbox.slotIsRead(name));
        assertAllArriveInOrder(name);
    }

    private void assertAllArriveInOrder(String name) throws SQLException {
        UUID last = insert(name, PAYLOAD);
        written.add(last);
        topics.await("outbox.event." + name, last, SOON);
        assertThat(topics.idsOf("outbox.event." + name)).isEqualTo(written);
    }

    private static UUID insert(String table, String payload) throws SQLException {
        return UUID.fromString(outbox.text(
                "INSERT INTO %1$s (aggregate_type, aggregate_id, payload) VALUES ('%1$s', '1', '%2$s') RETURNING id"
                        .formatted(table, payload)));
    }

    private CommandResult deploy(String name, Map<String, String> settings, String... more) throws IOException {
        Path file = Files.writeString(folder.resolve("connector.json"), ConnectorVariant.json(settings));
        Stream<String> line = Stream.of("deploy", file.toString(), "--connector=" + name);
        return Outboxctl.run(environment(), Stream.concat(line, Stream.of(more)).toArray(String[]::new));
    }

    private static List<PrintedAdvice> doctor(String name) {
        return PrintedAdvice.in(Outboxctl.run(environment(), "doctor", "--output=json", "--connector=" + name)
                .json());
    }
}
