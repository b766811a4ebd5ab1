package io.outboxcdc.boot;

import com.jayway.jsonpath.JsonPath;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skyscreamer.jsonassert.JSONAssert;
import org.springframework.boot.SpringBootVersion;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.support.KafkaHeaders;
import org.springframework.messaging.Message;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.modulith.events.EventExternalizationConfiguration;
import org.springframework.modulith.events.Externalized;
import org.springframework.transaction.support.TransactionTemplate;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;

import static org.assertj.core.api.Assertions.assertThat;

/** One application raises the same events through Modulith's Kafka module and then, migrated as the manual says, through the pipeline. */
@Tag("full")
@Tag("alone")
class ModulithMigrationIT {
    private static final String OUTBOXCTL =
            Path.of("../../outboxctl").toAbsolutePath().normalize().toString();
    private static final List<String> TOPICS = List.of("orders", "shop-eu");
    private static final String JSON = "org.springframework.kafka.support.serializer."
            + (SpringBootVersion.getVersion().startsWith("3") ? "Json" : "JacksonJson");
    private static final UUID REQUEST = new UUID(1, 2);

    @TempDir
    private Path folder;

    @Externalized("orders::#{id}")
    record Placed(UUID id, String note, List<Double> prices, Instant at) {}

    @Externalized("shop-#{region}::#{#this.id()}")
    record Shipped(long id, String region) {}

    @Externalized("shop-eu::orders.new")
    record Constant(long id) {}

    @Externalized("shop-eu::not-#{id}")
    record Unevaluated(long id) {}

    @Externalized("shop-eu")
    record Named(String name) {}

    @Externalized
    record Mapped(long id) {}

    @Externalized("shop-eu::ignored")
    record Wrapped(long id) {}

    static class Routes {
        @Bean
        EventExternalizationConfiguration externalization() {
            return EventExternalizationConfiguration.externalizing()
                    .select(EventExternalizationConfiguration.annotatedAsExternalized())
                    .mapping(Mapped.class, event -> new Shipped(event.id() + 100, "eu"))
                    .routeMapped()
                    .mapping(
                            Wrapped.class,
                            event -> MessageBuilder.withPayload(event)
                                    .setHeader(KafkaHeaders.KEY, "own")
                                    .setHeader("tenant", "b")
                                    .build())
                    .routeKey(Named.class, Named::name)
                    .headers(
                            Placed.class,
                            event -> Map.of(
                                    "request",
                                    REQUEST,
                                    "tenant",
                                    "größe \"a\"",
                                    "version",
                                    2,
                                    "urgent",
                                    true,
                                    "tags",
                                    new ArrayList<>(List.of("x")),
                                    "eventType",
                                    "order.placed"))
                    .build();
        }
    }

    static class OwnListener {
        final List<Object> received = new CopyOnWriteArrayList<>();

        @KafkaListener(topics = "orders", groupId = "own")
        void on(Message<Placed> message) {
            received.add(List.of(
                    message.getPayload(),
                    message.getHeaders().get("request"),
                    message.getHeaders().get("version")));
        }
    }

    private static final Placed PLACED = new Placed(
            new UUID(3, 4), "é \\ \" \n #{1 + 1}", List.of(12.5, 3.0), Instant.parse("2026-01-02T03:04:05Z"));
    private static final List<Object> EVENTS = List.of(
            PLACED,
            new Shipped(1, "eu"),
            new Constant(2),
            new Unevaluated(3),
            new Named("user-#{T(java.lang.Math).abs(-5)}"),
            new Named("tag#{"),
            new Mapped(4),
            new Wrapped(5));

    @Test
    void consumersReceiveTheSameRecords() throws Exception {
        try (Program pipeline = Program.start(folder, Map.of(), OUTBOXCTL, "up")) {
            String url = pipeline.awaitOutput("JDBC_URL='(.*)'");
            String servers = pipeline.awaitOutput("KAFKA_BOOTSTRAP_SERVERS=(.*)\\n");
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
                admin.createTopics(TOPICS.stream()
                                .map(name -> new NewTopic(name, 3, (short) 1))
                                .toList())
                        .all()
                        .get();
            }
            keepTopicNames(url, servers, pipeline.awaitOutput("CONNECT_URL=(.*)\\n"));
            try (var raw = consumer(servers, StringDeserializer.class.getName());
                    var typed = consumer(servers, JSON + "Deserializer")) {
                raiseAll(url, servers, "outbox.modulith.replace-kafka=false");
                var expected = read(raw);
                var objects = read(typed).stream().map(ConsumerRecord::value).toList();
                assertThat(Postgres.jdbc(url).queryForList("TABLE outbox")).isEmpty();

                raiseAll(url, servers, "outbox.modulith.replace-kafka=true");

                assertSame(expected, read(raw));
                assertThat(read(typed))
                        .map(ConsumerRecord::value)
                        .isEqualTo(objects)
                        .contains(PLACED);
                assertThat(Postgres.jdbc(url).queryForList("TABLE event_publication"))
                        .hasSameSizeAs(EVENTS);
            }
        }
    }

    private static void assertSame(
            List<ConsumerRecord<String, Object>> expected, List<ConsumerRecord<String, Object>> actual)
            throws Exception {
        for (int i = 0; i < expected.size(); i++) {
            var before = expected.get(i);
            var after = actual.get(i);
            assertThat(List.of(after.topic(), after.partition(), after.key()))
                    .isEqualTo(List.of(before.topic(), before.partition(), before.key()));
            JSONAssert.assertEquals((String) before.value(), (String) after.value(), true);
            Map<String, String> added = headers(after);
            assertThat(added).containsAllEntriesOf(headers(before)).containsKeys("id", "__TypeId__");
            added.keySet().removeAll(headers(before).keySet());
            assertThat(added.keySet()).isSubsetOf("id", "eventType");
        }
    }

    private void keepTopicNames(String url, String servers, String connect) throws Exception {
        String running = HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create(connect + "/connectors/outbox/config"))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
        Files.writeString(
                folder.resolve("connector.json"),
                JsonPath.parse(running)
                        .put("$", "transforms.outbox.route.topic.replacement", "${routedByValue}")
                        .put("$", "transforms.outbox.route.topic.allow.list", String.join(",", TOPICS))
                        .jsonString());
        try (Program deploy = Program.start(
                folder,
                Map.of("JDBC_URL", url, "KAFKA_BOOTSTRAP_SERVERS", servers, "CONNECT_URL", connect),
                OUTBOXCTL,
                "deploy",
                "connector.json")) {
            deploy.assertSucceeds();
        }
    }

    private static void raiseAll(String url, String servers, String mode) {
        try (var context = Application.on(
                        url,
                        mode,
                        Application.WITHOUT_JPA,
                        Application.EXTERNALIZATION + true,
                        OptionalLibraries.WITH_MODULITH_KAFKA,
                        "spring.flyway.enabled=false",
                        "spring.modulith.events.jdbc.schema-initialization.enabled=true",
                        "spring.kafka.consumer.auto-offset-reset=earliest",
                        "spring.kafka.consumer.isolation-level=read_committed")
                .sources(Routes.class, OwnListener.class)
                // An argument overrides the system property that another test's embedded broker sets.
                .run("--spring.datasource.hikari.auto-commit=true", "--spring.kafka.bootstrap-servers=" + servers)) {
            context.getBean(TransactionTemplate.class)
                    .executeWithoutResult(status -> EVENTS.forEach(context::publishEvent));
            ListenerFixture.eventually(() -> {
                assertThat(context.getBean(OwnListener.class).received).containsExactly(List.of(PLACED, REQUEST, 2));
                assertThat(Postgres.jdbc(url)
                                .queryForList("SELECT id FROM event_publication WHERE completion_date IS NULL"))
                        .isEmpty();
            });
        }
    }

    private static KafkaConsumer<String, Object> consumer(String servers, String deserializer) {
        KafkaConsumer<String, Object> consumer = new KafkaConsumer<>(Map.of(
                "bootstrap.servers",
                servers,
                "group.id",
                deserializer,
                "auto.offset.reset",
                "earliest",
                "isolation.level",
                "read_committed",
                "key.deserializer",
                StringDeserializer.class,
                "value.deserializer",
                deserializer,
                "spring.json.trusted.packages",
                "io.outboxcdc.boot"));
        consumer.subscribe(TOPICS);
        return consumer;
    }

    /** Sorted by key, because Modulith sends concurrently. */
    private static List<ConsumerRecord<String, Object>> read(KafkaConsumer<String, Object> consumer) {
        List<ConsumerRecord<String, Object>> records = new ArrayList<>();
        ListenerFixture.eventually(() -> {
            consumer.poll(Duration.ofMillis(200)).forEach(records::add);
            assertThat(records).hasSameSizeAs(EVENTS);
        });
        records.sort(Comparator.comparing(ConsumerRecord::key));
        return records;
    }

    private static Map<String, String> headers(ConsumerRecord<?, ?> record) {
        Map<String, String> headers = new HashMap<>();
        for (Header header : record.headers()) {
            headers.put(header.key(), new String(header.value(), StandardCharsets.UTF_8));
        }
        return headers;
    }
}
