package io.outboxcdc.boot;

import io.outboxcdc.spring.AggregateEvent;
import io.outboxcdc.spring.OutboxAutoConfiguration;
import io.outboxcdc.spring.OutboxPublisher;
import jakarta.persistence.EntityManager;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.TransactionTemplate;

import java.util.List;
import java.util.Map;
import javax.sql.DataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** However a typed event is raised, it commits with its transaction or the call throws. */
class TypedPublisherIT {

    private static final Account.Renamed EVENT = new Account.Renamed(1, "a");

    private static ConfigurableApplicationContext context;
    private static JdbcTemplate database;
    private static TransactionTemplate transaction;
    private static OutboxPublisher outbox;

    record Key(@Nullable Object value) {}

    @AggregateEvent(aggregateType = "parcel", aggregateId = "key.value")
    interface ParcelEvent {}

    @AggregateEvent(eventType = "parcel.lost")
    record Lost(Key key) implements ParcelEvent {}

    record Keyless() implements ParcelEvent {}

    static class AsynchronousEvents {
        @Bean
        static SimpleApplicationEventMulticaster applicationEventMulticaster() {
            var multicaster = new SimpleApplicationEventMulticaster();
            multicaster.setTaskExecutor(new SimpleAsyncTaskExecutor());
            return multicaster;
        }
    }

    @BeforeAll
    static void start() {
        String url = Postgres.newDatabase();
        context = Application.on(url, "outbox.sql.init=without-slot")
                .sources(Account.Repositories.class, PublisherContract.Phases.class, AsynchronousEvents.class)
                .run();
        database = Postgres.jdbc(url);
        database.execute(Account.TABLE);
        transaction = context.getBean(TransactionTemplate.class);
        outbox = context.getBean(OutboxPublisher.class);
    }

    @AfterAll
    static void stop() {
        context.close();
    }

    @BeforeEach
    void clear() {
        database.execute("DELETE FROM account; DELETE FROM outbox");
    }

    @Test
    void inheritsAttributesAndReadsANestedId() {
        transaction.executeWithoutResult(status -> outbox.publish(new Lost(new Key(7)), Map.of("tenant", "acme")));

        assertThat(events()).containsExactly("parcel 7 parcel.lost acme");
    }

    @Test
    void namesWhatIsWrongWithAnEvent() {
        Map.of(
                        "annotate",
                        new Key(1),
                        "aggregateType",
                        new ListenerFixture.OrderPlaced("book"),
                        "'key.value'",
                        new Keyless(),
                        "null",
                        new Lost(new Key(null)),
                        "toString",
                        new Lost(new Key(new Object())))
                .forEach((hint, event) -> assertThatThrownBy(
                                () -> transaction.executeWithoutResult(status -> outbox.publish(event)))
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageContainingAll(event.getClass().getName(), hint));
    }

    @Test
    void aRepositoryWritesDomainEventsInItsOwnTransaction() {
        context.getBean(Account.Accounts.class).save(new Account(1).rename("a"));

        assertWrittenOnce();
        assertThat(database.queryForList("SELECT xmin::text FROM account UNION SELECT xmin::text FROM outbox"))
                .hasSize(1);
    }

    @Test
    void writesAnEventRaisedByABeforeCommitListener() {
        transaction.executeWithoutResult(
                status -> context.publishEvent(new PublisherContract.BeforeCommit(() -> context.publishEvent(EVENT))));

        assertWrittenOnce();
    }

    @Test
    void writesAnEventRaisedInPostPersistDuringTheCommit() {
        Account account = new Account(1);
        account.afterInsert = () -> context.publishEvent(EVENT);

        transaction.executeWithoutResult(
                status -> context.getBean(EntityManager.class).persist(account));

        assertWrittenOnce();
    }

    @Test
    void oneObjectCannotBeBothRaisedAndPublished() {
        Runnable raise = () -> context.publishEvent(EVENT);
        Runnable publish = () -> outbox.publish(EVENT);

        for (List<Runnable> steps : List.of(List.of(raise, publish), List.of(publish, raise))) {
            assertThatThrownBy(() -> transaction.executeWithoutResult(status -> steps.forEach(Runnable::run)))
                    .hasMessageContainingAll("EVENT_PUBLISHED_TWICE", "Renamed");
        }

        assertThat(events()).isEmpty();
    }

    @Test
    void anEqualObjectARepeatedCallAndALaterTransactionGiveFurtherEvents() {
        transaction.executeWithoutResult(status -> {
            outbox.publish(EVENT);
            outbox.publish(EVENT);
            context.publishEvent(new Account.Renamed(1, "a"));
        });
        transaction.executeWithoutResult(status -> context.publishEvent(EVENT));

        assertThat(events()).hasSize(4);
    }

    @Test
    void throwsWithoutATransaction() {
        assertThatThrownBy(() -> context.publishEvent(EVENT)).isInstanceOf(IllegalTransactionStateException.class);
        assertThatThrownBy(() -> outbox.lock("account", 1)).isInstanceOf(IllegalTransactionStateException.class);
    }

    @Test
    void throwsWithoutAPublisher() {
        starter()
                .run(empty ->
                        assertThatThrownBy(() -> empty.publishEvent(EVENT)).hasMessageContaining("OutboxPublisher"));
    }

    @Test
    void aChildContextWritesOnce() {
        starter()
                .withParent(context)
                .run(child -> transaction.executeWithoutResult(status -> child.publishEvent(EVENT)));

        assertWrittenOnce();
    }

    @ParameterizedTest
    @CsvSource({"auto, 3", "typed, 2", "always, 3", "never, 1"})
    void thePropertyChoosesWhichEventsLock(String lock, int locks) {
        DataSource source = context.getBean(DataSource.class);
        starter()
                .withPropertyValues("outbox.lock=" + lock)
                .withBean(DataSource.class, () -> new TransactionAwareDataSourceProxy(source))
                .run(configured -> transaction.executeWithoutResult(status -> {
                    OutboxPublisher publisher = configured.getBean(OutboxPublisher.class);
                    publisher.publish(EVENT);
                    publisher.publish("account", 2, "Renamed", EVENT);
                    publisher.lock("account", 3);

                    assertThat(database.queryForList(
                                    "SELECT 1 FROM pg_locks WHERE locktype = 'advisory' AND mode = 'ExclusiveLock'"))
                            .hasSize(locks);
                }));
    }

    private static ApplicationContextRunner starter() {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(OutboxAutoConfiguration.class))
                .withPropertyValues("outbox.json-mapper=jackson2");
    }

    private static void assertWrittenOnce() {
        assertThat(events()).containsExactly("account 1 Renamed");
    }

    private static List<String> events() {
        return database.queryForList(
                "SELECT concat_ws(' ', aggregate_type, aggregate_id, event_type, headers ->> 'tenant') FROM outbox",
                String.class);
    }
}
