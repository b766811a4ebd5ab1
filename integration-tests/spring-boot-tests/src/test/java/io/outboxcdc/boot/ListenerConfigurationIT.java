package io.outboxcdc.boot;

import com.zaxxer.hikari.HikariDataSource;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootVersion;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.listener.RecordInterceptor;
import org.springframework.kafka.listener.adapter.RecordFilterStrategy;
import org.springframework.kafka.support.converter.RecordMessageConverter;
import org.springframework.kafka.support.serializer.ErrorHandlingDeserializer;
import org.springframework.messaging.Message;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.Assert;

import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The application's own Kafka and database configuration applies to first attempts and to retries. */
@Tag("full")
class ListenerConfigurationIT extends ListenerFixture {

    private static final String SUPPORT = "org.springframework.kafka.support.";
    private static final boolean BOOT_3 = SpringBootVersion.getVersion().startsWith("3");
    private static final String JSON = BOOT_3 ? "Json" : "JacksonJson";

    static class Tenants extends Recording implements RecordInterceptor<Object, Object> {
        static final ThreadLocal<String> TENANT = new ThreadLocal<>();

        final List<String> outcomes = new CopyOnWriteArrayList<>();
        volatile boolean broken = true;

        @Bean
        static RecordFilterStrategy<Object, Object> filter() {
            return record -> ((String) record.value()).contains("filtered");
        }

        @Override
        public @Nullable ConsumerRecord<Object, Object> intercept(
                ConsumerRecord<Object, Object> record, Consumer<Object, Object> consumer) {
            assertThat(TENANT.get()).isNull();
            assertThat(consumer.groupMetadata().groupId()).isEqualTo(record.topic());
            TENANT.set((String) record.key());
            return ((String) record.value()).contains("dropped") ? null : record;
        }

        @Override
        public void success(ConsumerRecord<Object, Object> record, Consumer<Object, Object> consumer) {
            outcomes.add("success " + record.key());
        }

        @Override
        public void failure(ConsumerRecord<Object, Object> record, Exception e, Consumer<Object, Object> consumer) {
            outcomes.add("failure " + record.key());
        }

        @Override
        public void afterRecord(ConsumerRecord<Object, Object> record, Consumer<Object, Object> consumer) {
            TENANT.remove();
        }

        @KafkaListener(topics = TOPIC, containerFactory = INBOX)
        void on(OrderPlaced event) {
            Assert.state(!broken || !event.item().equals("retried"), "broken");
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void beforeCommit(boolean readOnly) {
                    effect(event.item() + " for " + TENANT.get());
                }
            });
        }
    }

    @Test
    @Tag("smoke")
    void interceptorAndFilterApplyToEveryAttempt() {
        start(Tenants.class, "outbox.inbox.unhandled=park", "outbox.inbox.retry.max-delay=100ms");
        Tenants tenants = context.getBean(Tenants.class);

        place("a", "retried");
        for (String key : List.of("a", "b")) {
            send(key, "Unknown", "filtered");
            place(key, "dropped");
            place(key, "book");
        }
        awaitEffects("book for b");
        tenants.broken = false;

        awaitEffects("book for b", "retried for a", "book for a");
        assertThat(count("filtered")).isEqualTo(4);
        assertThat(tenants.outcomes)
                .containsSubsequence("failure a", "success a")
                .doesNotContain("failure b");
    }

    static class OwnFilter extends Recording {
        @Bean
        static RecordFilterStrategy<String, String> noPens() {
            return record -> record.value().contains("pen");
        }

        @KafkaListener(topics = TOPIC, containerFactory = INBOX, filter = "noPens")
        void on(Unannotated event, @Header("eventType") String type) {
            effect(event.item());
        }
    }

    @Test
    void aListenersOwnFilterApplies() {
        start(OwnFilter.class);

        place("k", "pen");
        place("k", "book");

        awaitEffects("book");
    }

    static class ReadsHeaders extends Recording {
        @KafkaListener(topics = TOPIC, containerFactory = INBOX)
        void on(
                Message<Unannotated> message,
                @Header("id") UUID id,
                @Header("tenant") int tenant,
                @Header("eventType") String type) {
            effect(message.getPayload().item() + " " + tenant);
            effect(id);
            effect(message.getHeaders().getId());
            effect(message.getHeaders().get("eventType").getClass().getSimpleName());
        }
    }

    static class WithConverter extends ReadsHeaders {
        @Bean
        static RecordMessageConverter converter() throws ClassNotFoundException {
            return (RecordMessageConverter) BeanUtils.instantiateClass(
                    Class.forName(SUPPORT + "converter.ByteArray" + JSON + "MessageConverter"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void headersAreReadableWithAnyConverter(boolean ownConverter) {
        start(ownConverter ? WithConverter.class : ReadsHeaders.class);

        String id = place("k", "book").toString();

        awaitEffects("book 1234", id, id, ownConverter ? "byte[]" : "String");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aGlobalJsonDeserializerNeedsNoTypeHeader(boolean errorHandling) {
        String json = SUPPORT + "serializer." + JSON + "Deserializer";
        start(
                errorHandling ? TypedListenerIT.Handlers.class : TypedListenerIT.Untyped.class,
                "spring.kafka.consumer.value-deserializer="
                        + (errorHandling ? ErrorHandlingDeserializer.class.getName() : json),
                "spring.kafka.consumer.properties.spring.deserializer.value.delegate.class=" + json);

        place("k", "book");

        awaitEffects(errorHandling ? "book 1234" : "shipped book");
    }

    @Test
    void aDeserializersDefaultTypeDoesNotReplaceTheEventType() {
        start(
                TypedListenerIT.Handlers.class,
                "outbox.inbox.retry.max-attempts=1",
                "spring.kafka.consumer.value-deserializer=" + SUPPORT + "serializer." + JSON + "Deserializer",
                "spring.kafka.consumer.properties.spring.json.value.default.type="
                        + TypedListenerIT.Paid.class.getName());

        send("a", "Refunded", "{\"cents\": 1}");
        send("b", "Paid", "{\"cents\": 2}");

        awaitEffects("Paid[cents=2]");
        assertThat(parked()).singleElement().asString().contains("Refunded", "$Paid");
    }

    static class TwoDatabases {
        @Bean
        @Primary
        static DataSource first() {
            return new DriverManagerDataSource(Postgres.newDatabase());
        }

        @Bean
        static HikariDataSource second(Environment environment) {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(environment.getProperty("spring.datasource.url"));
            return pool;
        }

        @Bean
        @Primary
        static PlatformTransactionManager firstTm(DataSource first) {
            return new DataSourceTransactionManager(first);
        }

        @Bean
        static PlatformTransactionManager secondTm(HikariDataSource second) {
            return new DataSourceTransactionManager(second);
        }

        private final AtomicBoolean disconnect = new AtomicBoolean(true);

        @Autowired
        HikariDataSource second;

        @Transactional("secondTm")
        @KafkaListener(topics = TOPIC, containerFactory = INBOX)
        void on(OrderPlaced event) {
            JdbcTemplate jdbc = new JdbcTemplate(second);
            jdbc.update("INSERT INTO effect VALUES (?)", event.item());
            if (disconnect.getAndSet(false)) {
                Postgres.jdbc(second.getJdbcUrl())
                        .execute(
                                "SELECT pg_terminate_backend(pid, 10000) FROM pg_locks WHERE relation = 'inbox'::regclass AND mode = 'RowExclusiveLock'");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"transaction-manager=secondTm, inbox", "data-source=second, without-slot"})
    void aChosenDatabaseHasOneEffectPerClaimAfterALostConnection(String choice, String init) {
        start(TwoDatabases.class, "outbox.inbox." + choice, "outbox.sql.init=" + init);

        place("k", "book");
        place("k", "pen");

        awaitEffects("book", "pen");
        assertThat(column("SELECT message_id FROM inbox")).hasSize(2);
        assertThat(count("database.errors")).isPositive();
    }
}
