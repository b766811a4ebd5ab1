package io.outboxcdc.boot;

import io.outboxcdc.spring.AggregateEvent;
import io.outboxcdc.spring.InboxAutoConfiguration;
import io.outboxcdc.spring.OutboxAutoConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.annotation.KafkaHandler;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.kafka.listener.adapter.RecordFilterStrategy;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Transactional;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Configuration that the inbox cannot honour is reported at startup. Nothing here opens a connection. */
@ExtendWith(OutputCaptureExtension.class)
class ListenerRulesIT {

    private static final String INBOX = "inboxContainerFactory";

    private final DataSource first = new DriverManagerDataSource();
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(OutboxAutoConfiguration.class, InboxAutoConfiguration.class))
            .withPropertyValues("spring.kafka.listener.auto-startup=false", "outbox.json-mapper=jackson2")
            .withBean("dataSource", DataSource.class, () -> first)
            .withBean("spare", DataSource.class, DriverManagerDataSource::new)
            .withBean(
                    "firstTm",
                    PlatformTransactionManager.class,
                    () -> new DataSourceTransactionManager(first),
                    bean -> bean.setPrimary(true))
            .withBean(
                    "secondTm",
                    PlatformTransactionManager.class,
                    () -> new DataSourceTransactionManager(new DriverManagerDataSource()))
            .withBean(ConsumerFactory.class, () -> new DefaultKafkaConsumerFactory<>(Map.of("group.id", "g")));

    @EnableKafka
    static class OtherManager {
        @Transactional("secondTm")
        @KafkaListener(topics = "a", containerFactory = INBOX)
        void on(String value) {}
    }

    @EnableKafka
    static class OwnTransaction {
        @jakarta.transaction.Transactional(jakarta.transaction.Transactional.TxType.REQUIRES_NEW)
        @KafkaListener(topics = "b", containerFactory = INBOX)
        void on(String value) {}
    }

    @EnableKafka
    static class Tuned {
        @Transactional(
                isolation = Isolation.SERIALIZABLE,
                timeout = 5,
                readOnly = true,
                noRollbackFor = IOException.class)
        @KafkaListener(topics = "c", containerFactory = INBOX)
        void on(String value) {}
    }

    @AggregateEvent
    interface Open {}

    @EnableKafka
    @KafkaListener(topics = "a", containerFactory = INBOX)
    static class Typed {
        @KafkaHandler
        @Transactional("secondTm")
        void one(ListenerFixture.OrderPlaced event) {}

        @KafkaHandler
        @jakarta.transaction.Transactional(jakarta.transaction.Transactional.TxType.REQUIRES_NEW)
        void again(ListenerFixture.OrderPlaced event) {}

        @KafkaHandler
        void forgotten(ListenerFixture.Unannotated event) {}

        @KafkaHandler
        void open(Open event) {}

        @KafkaHandler(isDefault = true)
        void rest(ListenerFixture.OrderCancelled event) {}
    }

    @EnableKafka
    static class Batch {
        @KafkaListener(topics = "a", containerFactory = INBOX)
        void on(List<String> values) {}
    }

    @EnableKafka
    static class Sound {
        @Transactional
        @KafkaListener(topics = "a", containerFactory = INBOX, batch = "false")
        void on(List<String> array) {}
    }

    static class WithoutInbox {
        @KafkaListener(topics = "a")
        void typed(ListenerFixture.OrderPlaced event) {}

        @KafkaListener(topics = "b")
        void plain(String value) {}
    }

    @Test
    void aTypedListenerWithoutTheInboxGetsAWarning(CapturedOutput log) {
        starts(WithoutInbox.class);

        assertThat(log).containsPattern("WithoutInbox.typed.*" + INBOX).doesNotContain("WithoutInbox.plain");
    }

    @Test
    void anUntypedListenerOutsideTheTransactionOfTheClaimIsRefused() {
        assertThat(failure(OtherManager.class))
                .contains("OtherManager.on", "outbox.inbox.transaction-manager", "secondTm");
        assertThat(failure(OwnTransaction.class)).contains("OwnTransaction.on", "REQUIRES_NEW");
    }

    @Test
    void transactionSettingsWithoutEffectGetAWarning(CapturedOutput log) {
        starts(Tuned.class);

        assertThat(log).containsPattern("Tuned.on.*isolation.*timeout.*readOnly.*noRollbackFor");
    }

    @Test
    void aTypedListenerIsRefusedWithEveryProblem() {
        assertThat(failure(Typed.class))
                .contains(
                        "secondTm",
                        "REQUIRES_NEW",
                        "'OrderPlaced'",
                        "$Unannotated",
                        "$Open sealed",
                        "remove isDefault");
    }

    @Test
    void thePrimaryManagerIsRefusedIfTheInboxHasAnother() {
        assertThat(failure(Sound.class, "outbox.inbox.transaction-manager=secondTm"))
                .contains("Sound.on", "outbox.inbox.transaction-manager");
    }

    @Test
    void aListIsRefusedOnlyIfItMeansABatch(CapturedOutput log) {
        starts(Batch.class);
        starts(Sound.class, "spring.kafka.listener.type=batch");
        assertThat(log).doesNotContain("WARN");

        assertThat(failure(Batch.class, "spring.kafka.listener.type=BATCH")).contains("Batch.on", "listener.type");
    }

    @Test
    void aWrongChoiceOfDatabaseIsRefused() {
        assertThat(failure(Sound.class, "outbox.inbox.transaction-manager=typo"))
                .contains("typo", "secondTm");
        assertThat(failure(Sound.class, "outbox.inbox.data-source=spare")).contains("outbox.inbox.transaction-manager");
    }

    @Test
    void namesPropertiesAndBeansThatDoNotApply(CapturedOutput log) {
        RecordFilterStrategy<Object, Object> filter = record -> true;
        application
                .withPropertyValues("spring.kafka.listener.ack-mode=manual", "spring.kafka.listener.concurrency=2")
                .withBean("ownErrorHandler", DefaultErrorHandler.class, DefaultErrorHandler::new)
                .withBean("oneFilter", RecordFilterStrategy.class, () -> filter)
                .withBean("otherFilter", RecordFilterStrategy.class, () -> filter)
                .withUserConfiguration(Sound.class)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(log)
                .contains("listener.ack-mode", "ownErrorHandler", "oneFilter")
                .doesNotContain("concurrency");
    }

    private void starts(Class<?> listener, String... properties) {
        application
                .withUserConfiguration(listener)
                .withPropertyValues(properties)
                .run(context -> assertThat(context).hasNotFailed());
    }

    private String failure(Class<?> listener, String... properties) {
        StringBuilder message = new StringBuilder();
        application
                .withUserConfiguration(listener)
                .withPropertyValues(properties)
                .run(context -> {
                    assertThat(context).hasFailed();
                    message.append(NestedExceptionUtils.getMostSpecificCause(context.getStartupFailure()));
                });
        return message.toString();
    }
}
