package io.outboxcdc.it.routing;

import io.outboxcdc.it.fixture.ConnectorVariant;
import io.outboxcdc.it.fixture.DiscoveredPipelines;
import io.outboxcdc.it.fixture.OnSharedPipeline;
import io.outboxcdc.it.fixture.OutboxRow;
import io.outboxcdc.it.fixture.Outboxctl;
import io.outboxcdc.it.fixture.TestMonitors;
import io.outboxcdc.it.fixture.TestStacks;
import io.outboxcdc.it.fixture.Topics;
import io.outboxcdc.pipeline.kafka.RecordText;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import static io.outboxcdc.it.fixture.ConnectorVariant.ROUTER;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A dead letter reveals no more than its event would, and concerns only its own pipeline. */
@Tag("full")
class LetterPrivacyIT extends OnSharedPipeline {

    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String LETTERS = "outbox.dead-letter";
    private static final String ORIGIN = "outbox.source.database";
    private static final String CARD = "4111111111111111";

    @BeforeAll
    static void deploy() {
        deployConnector();
    }

    @Test
    void aMaskedValueReachesNoDeadLetterAndItsRowIsKept() throws Exception {
        Map<String, String> settings = ConnectorVariant.shipped("outbox-connector.json");
        String shipped = ConnectorVariant.json(settings);
        settings.putAll(masking());
        try {
            pipeline.stack().connect().put("outbox", ConnectorVariant.json(settings));
            await().atMost(SOON).until(() -> isMasked(insert("masked", "k", "{\"card\": \"1\"}")));

            UUID id = insert("masked", "rejected", "[\"" + CARD + "\"]");

            assertThat(value(topics.await(LETTERS, id, SOON)))
                    .contains("payload_omitted_bytes", "rejected")
                    .doesNotContain(CARD);
            assertThat(outbox.text("SELECT count(*) FROM outbox_kept_row WHERE event_id = '" + id + "'"))
                    .isEqualTo("1");
        } finally {
            pipeline.stack().connect().put("outbox", shipped);
        }
    }

    @Test
    void aMaskedKeyAndADroppedHeaderReachNoDeadLetterAndTheRowIsRedriven() throws Exception {
        Map<String, String> settings = ConnectorVariant.shipped("outbox-connector.json");
        String shipped = ConnectorVariant.json(settings);
        String kafka = "org.apache.kafka.connect.transforms.";
        settings.putAll(Map.of(
                "transforms", "outbox,wrap,mask,unwrap,drop",
                "transforms.wrap.type", kafka + "HoistField$Key",
                "transforms.wrap.field", "card",
                "transforms.mask.type", kafka + "MaskField$Key",
                "transforms.mask.fields", "card",
                "transforms.mask.replacement", "****",
                "transforms.unwrap.type", kafka + "ExtractField$Key",
                "transforms.unwrap.field", "card",
                "transforms.drop.type", kafka + "DropHeaders",
                "transforms.drop.headers", "session,baggage"));
        try {
            pipeline.stack().connect().put("outbox", ConnectorVariant.json(settings));
            await().atMost(SOON).until(() -> {
                byte[] key = topics.await("outbox.event.keyed", insert("keyed", "k", "{}"), SOON)
                        .key();
                return new String(key, UTF_8).equals("****");
            });

            UUID id = outbox.insertUnchecked(OutboxRow.of("No Topic")
                    .key(CARD)
                    .headers("{\"session\": \"%s\", \"baggage\": \"card=%1$s\"}".formatted(CARD)));
            UUID later = outbox.insertUnchecked(OutboxRow.of("No Topic").key(CARD));

            ConsumerRecord<byte[], byte[]> letter = topics.await(LETTERS, id, SOON);
            assertThat(value(letter) + Topics.headers(letter) + RecordText.key(letter))
                    .doesNotContain(CARD);
            Map<String, String> environment = TestStacks.environment(pipeline.stack());
            Outboxctl.run(environment, "dead-letters", "redrive", id.toString(), "--set=aggregate_type=cards", "--yes")
                    .expect(0);
            topics.await("outbox.event.cards", id, SOON);
            assertThat(topics.idsOf("outbox.event.cards")).doesNotContain(later);
        } finally {
            pipeline.stack().connect().put("outbox", shipped);
        }
    }

    @Test
    void withoutAKeptRowTheTaskFailsUntilTheUserChooses() throws Exception {
        ConnectorVariant connector =
                ConnectorVariant.named("own").withDeadLetters().with(ROUTER + "dead.letter.topic", "own-dead");
        for (Map.Entry<String, String> setting : masking().entrySet()) {
            connector = connector.with(setting.getKey(), setting.getValue());
        }
        connector.createTable(outbox, "jsonb");
        UUID id = UUID.fromString(outbox.text("INSERT INTO own (aggregate_type, aggregate_id, event_type, payload)"
                + " VALUES ('own', '', 'Paid', '{\"card\": \"" + CARD + "\"}') RETURNING id"));
        try {
            pipeline.stack().connect().put("own", connector.json());
            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(
                                    pipeline.stack().connect().status("own").toString())
                            .contains("DEAD_LETTER_INCOMPLETE", "dead.letter.unmasked")
                            .doesNotContain(CARD));
            assertThat(topics.records("own-dead")).isEmpty();

            pipeline.stack()
                    .connect()
                    .put(
                            "own",
                            connector
                                    .with(ROUTER + "dead.letter.unmasked", "true")
                                    .json());

            assertThat(value(topics.await("own-dead", id, SOON))).contains(CARD);
        } finally {
            pipeline.stack().connect().delete("own");
        }
    }

    @Test
    void aMaskedValueInASnapshotOfDebeziumsClassReachesNoDeadLetter() throws Exception {
        ConnectorVariant connector = ConnectorVariant.named("stock")
                .withDebeziumsClass()
                .withDeadLetters()
                .with("snapshot.mode", "initial")
                .with(ROUTER + "snapshot.events", "route")
                .with(ROUTER + "dead.letter.topic", "stock-dead");
        for (Map.Entry<String, String> setting : masking().entrySet()) {
            connector = connector.with(setting.getKey(), setting.getValue());
        }
        connector.createTable(outbox, "jsonb");
        outbox.execute("SELECT pg_drop_replication_slot('stock'); GRANT SELECT ON stock TO outbox_cdc");
        outbox.execute("INSERT INTO stock (aggregate_type, aggregate_id, event_type, payload)"
                + " VALUES ('stock', '', 'Paid', '{\"card\": \"" + CARD + "\"}')");
        try {
            pipeline.stack().connect().put("stock", connector.json());

            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(
                                    pipeline.stack().connect().status("stock").toString())
                            .contains("DEAD_LETTER_INCOMPLETE", "dead.letter.unmasked")
                            .doesNotContain(CARD));
            assertThat(topics.records("stock-dead")).isEmpty();
        } finally {
            pipeline.stack().connect().delete("stock");
        }
    }

    @Test
    void aLetterOfAnotherServerIsSkippedUnlessThisDatabaseDescendsFromIt() throws Exception {
        UUID own = outbox.insertUnchecked(OutboxRow.of("No Topic").key("origin"));
        ConsumerRecord<byte[], byte[]> letter = topics.await(LETTERS, own, SOON);
        UUID foreign = copyFromAnotherServer(letter);
        UUID moved = copyFromAnotherServer(letter);
        outbox.execute("INSERT INTO outbox_kept_row (event_id) VALUES ('" + moved + "')");

        assertThat(list(""))
                .contains(own.toString(), moved.toString(), "shop@1")
                .doesNotContain(foreign.toString());
        assertThat(list("options=-c%20outbox.former_databases=shop@1")).contains(foreign.toString());
        assertThat(Topics.header(letter, ORIGIN))
                .isEqualTo(
                        outbox.text("SELECT current_database() || '@' || system_identifier FROM pg_control_system()"));
    }

    @Test
    void theMonitorCountsOnlyTheLettersOfItsOwnDatabase(@TempDir Path folder) throws Exception {
        UUID first = outbox.insertUnchecked(OutboxRow.of("No Topic").key("before"));
        copyFromAnotherServer(topics.await(LETTERS, first, SOON));
        topics.await(LETTERS, outbox.insertUnchecked(OutboxRow.of("No Topic").key("after")), SOON);
        long own = topics.records(LETTERS).stream()
                .filter(letter -> !Topics.headers(letter).contains(ORIGIN + "=shop@1"))
                .count();

        try (DiscoveredPipelines monitor =
                DiscoveredPipelines.start(folder, TestStacks.environment(pipeline.stack()))) {
            await().atMost(SOON)
                    .during(Duration.ofSeconds(3))
                    .untilAsserted(
                            () -> assertThat(TestMonitors.page(monitor.monitor().url(), "metrics"))
                                    .containsPattern("(?m)^outbox_slot_dead_letters_total\\{.*} " + own + "(\\.0)?$"));
        }
    }

    private static Map<String, String> masking() {
        return Map.of(
                "transforms",
                "outbox,mask",
                ROUTER + "table.expand.json.payload",
                "true",
                "transforms.mask.type",
                "org.apache.kafka.connect.transforms.MaskField$Value",
                "transforms.mask.fields",
                "card",
                "transforms.mask.replacement",
                "****");
    }

    private static boolean isMasked(UUID id) {
        return value(topics.await("outbox.event.masked", id, SOON)).contains("****");
    }

    private static UUID insert(String type, String key, String payload) throws SQLException {
        return UUID.fromString(outbox.text(
                "INSERT INTO outbox (aggregate_type, aggregate_id, event_type, payload) VALUES ('%s', '%s', 'Paid', '%s') RETURNING id"
                        .formatted(type, key, payload)));
    }

    private static UUID copyFromAnotherServer(ConsumerRecord<byte[], byte[]> letter) throws Exception {
        UUID id = UUID.randomUUID();
        ProducerRecord<byte[], byte[]> copy = new ProducerRecord<>(
                LETTERS,
                0,
                letter.key(),
                letter.value(),
                List.of(letter.headers().toArray()));
        copy.headers().add("id", id.toString().getBytes(UTF_8)).add(ORIGIN, "shop@1".getBytes(UTF_8));
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", pipeline.stack().bootstrapServers()),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            producer.send(copy).get();
        }
        return id;
    }

    private static String list(String parameter) {
        Map<String, String> environment = new HashMap<>(TestStacks.environment(pipeline.stack()));
        environment.computeIfPresent("JDBC_URL", (name, url) -> url + (url.contains("?") ? "&" : "?") + parameter);
        return Outboxctl.run(environment, "dead-letters", "list").text();
    }

    private static String value(ConsumerRecord<byte[], byte[]> record) {
        return new String(record.value(), UTF_8);
    }
}
