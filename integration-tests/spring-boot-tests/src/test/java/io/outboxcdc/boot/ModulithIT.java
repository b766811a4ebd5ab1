package io.outboxcdc.boot;

import io.outboxcdc.client.outbox.InvalidEventException;
import io.outboxcdc.spring.AggregateEvent;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.modulith.events.EventExternalizationConfiguration;
import org.springframework.modulith.events.Externalized;
import org.springframework.modulith.events.RoutingTarget;
import org.springframework.modulith.events.support.DelegatingEventExternalizer;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.TransactionTemplate;

import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@Tag("full")
@ExtendWith(OutputCaptureExtension.class)
class ModulithIT {

    private final String url = Postgres.newDatabase();
    private final JdbcTemplate database = Postgres.jdbc(url);

    @Externalized("order::#{orderId}")
    record OrderCompleted(long orderId) {}

    @Externalized("order-#{region}::#{#this.orderId()}")
    @AggregateEvent(eventType = "order.shipped")
    record OrderShipped(long orderId, String region) {}

    @Externalized("ignored::#{orderId}")
    @AggregateEvent(aggregateType = "order", aggregateId = "orderId")
    record OrderPaid(long orderId) {}

    @Externalized("order")
    record Keyless() {}

    @Externalized("order::#{key}")
    record NullKey(@Nullable String key) {}

    record Internal() {}

    @Externalized
    record Bare() {}

    @Externalized("shop::orders.new")
    record ConstantKey() {}

    @Externalized("order::#{@environment.getProperty('region')}-#{T(java.lang.Math).abs(id)}-#{name}")
    record Declared(int id, String name) {}

    record Named(String name, long id, AtomicInteger counter) {}

    static class Computed {
        @Bean
        EventExternalizationConfiguration externalization() {
            return EventExternalizationConfiguration.externalizing()
                    .select(event -> true)
                    .mapping(Internal.class, event -> new OrderCompleted(8))
                    .routeMapped()
                    .mapping(OrderCompleted.class, event -> new OrderCompleted(-1))
                    .headers(event -> Map.of("request", new UUID(0, 1)))
                    .route(
                            NullKey.class,
                            event -> RoutingTarget.forTarget(event.key()).andKey("k"))
                    .route(Named.class, event -> RoutingTarget.forTarget("user").withoutKey())
                    .routeKey(Named.class, Named::name)
                    .build();
        }
    }

    static class JsonListener {
        @KafkaListener(topics = "order", groupId = "json", autoStartup = "false")
        void on(OrderCompleted event) {}
    }

    static class Mapped {
        @Bean
        EventExternalizationConfiguration externalization() {
            return EventExternalizationConfiguration.externalizing()
                    .select(event -> true)
                    .mapping(Internal.class, event -> Map.of("mapped", true))
                    .headers(event -> Map.of("tenant", "acme"))
                    .route(
                            Internal.class,
                            event -> RoutingTarget.forTarget("audit").andKey("k"))
                    .build();
        }
    }

    @SuppressWarnings("removal") // The only externalizer that Modulith 1 and 2 share.
    static class OwnExternalizer {
        final List<Object> sent = new CopyOnWriteArrayList<>();

        @Bean
        DelegatingEventExternalizer brokerExternalizer(EventExternalizationConfiguration configuration) {
            return new DelegatingEventExternalizer(
                    configuration, (target, event) -> CompletableFuture.completedFuture(sent.add(event)));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {OptionalLibraries.WITH_MODULITH, "only.the.annotation=true"})
    void eachExternalizedEventIsWrittenOnceInItsTransaction(String setUp) {
        try (var context = start(Application.class, setUp)) {
            raise(context, new OrderCompleted(1), new OrderShipped(2, "eu"), new OrderPaid(3), new Internal());
            assertThatThrownBy(() -> raise(context, new OrderCompleted(4), new Keyless()))
                    .hasMessageContainingAll("Keyless", "routing key");
            assertThatThrownBy(() -> raise(context, new NullKey(null)))
                    .hasMessageContainingAll("NullKey", "routing key");
            assertThatThrownBy(() -> context.publishEvent(new OrderCompleted(5)))
                    .isInstanceOf(IllegalTransactionStateException.class);
        }

        assertThat(events()).containsExactly("order 1 OrderCompleted", "order-eu 2 order.shipped", "order 3 OrderPaid");
        if (setUp.equals(OptionalLibraries.WITH_MODULITH)) {
            assertThat(database.queryForList("TABLE event_publication")).isEmpty();
        }
    }

    @Test
    void modulithsConfigurationSelectsMapsAndRoutes() {
        try (var context = start(Mapped.class, OptionalLibraries.WITH_MODULITH)) {
            raise(context, new Internal());
        }

        assertThat(events()).containsExactly("audit k Internal");
        assertThat(database.queryForList("SELECT concat(payload, headers ->> 'tenant') FROM outbox", String.class))
                .containsExactly("{\"mapped\": true}acme");
    }

    @Test
    void anApplicationWithModulithsOwnExternalizerKeepsUsingIt(CapturedOutput log) {
        try (var context = start(OwnExternalizer.class, OptionalLibraries.WITH_MODULITH)) {
            raise(context, new OrderCompleted(1));

            ListenerFixture.eventually(() ->
                    assertThat(context.getBean(OwnExternalizer.class).sent).hasSize(1));
        }

        assertThat(events()).isEmpty();
        assertThat(log).containsPattern("WARN.*brokerExternalizer");
    }

    @Test
    void disabledExternalizationWritesNothing() {
        try (var context = start(Application.class, "spring.modulith.events.externalization.enabled=false")) {
            raise(context, new OrderCompleted(1));
        }

        assertThat(events()).isEmpty();
    }

    @Test
    @Tag("ci")
    void eventDataNeverRunsAsCode() {
        AtomicInteger counter = new AtomicInteger();
        List<String> texts = List.of("user-#{T(java.lang.Math).abs(-5)}", "tag#{", "#{id}-#{id}", "${region}", "a::b");
        List<String> reads = List.of("#{id}", "#{#this.id()}", "#{id.toString()}", "#{'' + id}");
        List<String> refused = List.of(
                "#{T(java.lang.Math).abs(-5)}",
                "#{@environment}",
                "#{new String('a')}",
                "#{class.name}",
                "#{getClass()}",
                "#{counter.incrementAndGet()}",
                "#{counter.incrementAndGet}",
                "#{counter.andIncrement}",
                "#{counter['incrementAndGet']}",
                "#{id = 1}",
                "#{name matches 'a'}",
                "#{ }",
                "#{'}");
        try (var context = start(Computed.class, "region=eu")) {
            for (String name : texts) {
                raise(context, new Named(name, 7, counter));
                assertThat(events()).last().isEqualTo("user " + name + " Named");
            }
            for (String name : reads) {
                raise(context, new Named(name, 7, counter));
                assertThat(events()).last().isEqualTo("user 7 Named");
            }
            assertThat(refused)
                    .allSatisfy(name -> assertThatThrownBy(() -> raise(context, new Named(name, 7, counter)))
                            .hasMessageContaining(Named.class.getName())
                            .hasMessageNotContaining(name)
                            .hasNoCause());
            assertThatThrownBy(() -> raise(context, new NullKey("topic-#{1 + 1}")))
                    .isInstanceOf(InvalidEventException.class);
            raise(context, new Declared(-5, "#{1 + 1}"));
        }

        assertThat(counter).hasValue(0);
        assertThat(events()).last().isEqualTo("order eu-5-#{1 + 1} Declared");
    }

    @Test
    void byDefaultTheOriginalEventGivesTheKeyWhereItCanAndNoTypeHeaderIsAdded() {
        try (var context = start(Computed.class)) {
            raise(context, new OrderCompleted(1), new Internal());
        }

        assertThat(events()).containsExactly("order 1 OrderCompleted", "order 8 Internal");
        assertThat(database.queryForList("SELECT headers::text FROM outbox", String.class))
                .containsOnly("{\"request\": \"" + new UUID(0, 1) + "\"}");
    }

    @Test
    void startupNamesTheClassesWithAMissingOrLockedConstantKey(CapturedOutput log) {
        start(Application.class, "outbox.lock=never").close();
        assertThat(log)
                .containsPattern("MODULITH_KEY_MISSING.*Bare")
                .containsPattern("MODULITH_KEY_MISSING.*Keyless")
                .doesNotContain("MODULITH_KEY_CONSTANT");

        start(Application.class).close();
        assertThat(log)
                .containsPattern("MODULITH_KEY_CONSTANT.*ConstantKey.*outbox.lock")
                .doesNotContain("OrderCompleted", "OrderPaid");
    }

    @Test
    void startupNamesTheListenersThatAMigrationWouldBreak(CapturedOutput log) {
        String replace = "outbox.modulith.replace-kafka=true";
        String withoutKafka = Application.WITHOUT_JPA
                + ",org.springframework.boot.kafka.autoconfigure.KafkaAutoConfiguration,org.springframework.boot.autoconfigure.kafka.KafkaAutoConfiguration";

        assertThatThrownBy(() -> start(JsonListener.class, OptionalLibraries.WITH_MODULITH_KAFKA, replace))
                .hasMessageContainingAll("MODULITH_READ_UNCOMMITTED", "JsonListener");
        assertThatThrownBy(() -> start(JsonListener.class))
                .hasMessageContainingAll("MODULITH_NO_CONVERTER", "JsonListener");

        start(
                        JsonListener.class,
                        OptionalLibraries.WITH_MODULITH_KAFKA,
                        replace,
                        "spring.kafka.consumer.isolation-level=read_committed")
                .close();
        assertThat(log).doesNotContain("MODULITH_LISTENER_NOT_STARTED");

        start(JsonListener.class, withoutKafka).close();
        assertThat(log).containsPattern("MODULITH_LISTENER_NOT_STARTED.*JsonListener");

        assertThatThrownBy(() -> start(JsonListener.class, withoutKafka, replace))
                .hasMessageContaining("spring-modulith-events-kafka");
    }

    private ConfigurableApplicationContext start(Class<?> source, String... properties) {
        return Application.on(
                        url,
                        Application.WITHOUT_JPA,
                        Application.EXTERNALIZATION + true,
                        "outbox.sql.init=without-slot",
                        "spring.flyway.enabled=false",
                        "spring.modulith.events.jdbc.schema-initialization.enabled=true")
                .properties(properties)
                .sources(source)
                .run("--spring.datasource.hikari.auto-commit=true");
    }

    private static void raise(ConfigurableApplicationContext context, Object... events) {
        context.getBean(TransactionTemplate.class)
                .executeWithoutResult(status -> List.of(events).forEach(context::publishEvent));
    }

    private List<String> events() {
        return database.queryForList(
                "SELECT concat_ws(' ', aggregate_type, aggregate_id, event_type) FROM outbox ORDER BY created_at",
                String.class);
    }
}
