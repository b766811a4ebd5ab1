package io.outboxcdc.boot;

import io.outboxcdc.spring.AggregateEvent;
import io.outboxcdc.spring.InboxAutoConfiguration;
import io.outboxcdc.spring.OutboxAutoConfiguration;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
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
import org.springframework.messaging.handler.annotation.Header;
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

    static class WithoutInboxByChoice {
        @KafkaListener(topics = "a", containerFactory = "kafkaListenerContainerFactory")
        void typed(ListenerFixture.OrderPlaced event) {}

        @KafkaListener(topics = "b")
        void plain(ListenerFixture.Unannotated value) {}
    }

    @EnableKafka
    static class UnnamedType {
        @KafkaListener(topics = "a", containerFactory = INBOX)
        void on(ListenerFixture.Unannotated event) {}
    }

    @EnableKafka
    static class UnnamedTypeInRecord {
        @KafkaListener(topics = "a", containerFactory = INBOX)
        void on(ConsumerRecord<String, ListenerFixture.OrderPlaced> record) {}
    }

    @EnableKafka
    static class UnnamedTypeInList {
        @KafkaListener(topics = "a", containerFactory = INBOX)
        void on(List<ListenerFixture.Unannotated> array) {}
    }

    @EnableKafka
    @KafkaListener(topics = "a", containerFactory = INBOX)
    static class EveryType {
        @KafkaHandler(isDefault = true)
        void byDefault(ListenerFixture.Unannotated event) {}

        @KafkaListener(topics = "b", containerFactory = INBOX)
        void withTheHeader(ListenerFixture.Unannotated event, @Header("eventType") String type) {}

        @KafkaListener(topics = "c", containerFactory = INBOX)
        void asMap(Map<String, Object> event) {}

        @KafkaListener(topics = "d", containerFactory = INBOX)
        void asBytes(ConsumerRecord<String, byte[]> record) {}
    }

    @EnableKafka
    static class NoAggregateType {
        @KafkaListener(topics = "#{'${topics}'.split(',')}", containerFactory = INBOX)
        void on(ListenerFixture.OrderPlaced event) {}
    }

    @EnableKafka
    static class NoAggregateTypeOnAPattern {
        @KafkaListener(topicPattern = "outbox.event.*", containerFactory = INBOX)
        void on(ListenerFixture.OrderPlaced event) {}
    }

    @EnableKafka
    static class Orders {
        @KafkaListener(topics = "#{'${topics}'.split(',')}", containerFactory = INBOX)
        void on(AggregateTypesIT.Order.Cancelled event) {}
    }

    @EnableKafka
    @KafkaListener(topics = "#{'${topics}'.split(',')}", containerFactory = INBOX)
    static class SameEventType {
        @KafkaHandler
        void on(AggregateTypesIT.Order.Cancelled event) {}

        @KafkaHandler
        void on(AggregateTypesIT.Invoice.Cancelled event) {}
    }

    @Test
    void aTypedListenerWithoutTheInboxIsRefusedUnlessItNamesAnotherFactory() {
        assertThat(failure(WithoutInbox.class))
                .contains("WithoutInbox.typed", INBOX, "kafkaListenerContainerFactory")
                .doesNotContain("WithoutInbox.plain");

        starts(WithoutInboxByChoice.class);
    }

    @ParameterizedTest
    @ValueSource(classes = {UnnamedType.class, UnnamedTypeInRecord.class, UnnamedTypeInList.class})
    void aListenerThatWouldReadEveryEventTypeAsOneClassIsRefused(Class<?> listener) {
        assertThat(failure(listener)).contains(listener.getName(), "@AggregateEvent", "@Header(\"eventType\")");
    }

    @Test
    void aListenerCanAskForEveryEventType() {
        starts(EveryType.class);
    }

    @Test
    void anEventWithoutAnAggregateTypeNeedsASingleTopic() {
        starts(NoAggregateType.class, "topics=outbox.event.order");

        assertThat(failure(NoAggregateType.class, "topics=outbox.event.order,outbox.event.invoice"))
                .contains("aggregateType", "$OrderPlaced");
        assertThat(failure(NoAggregateTypeOnAPattern.class)).contains("aggregateType", "$OrderPlaced");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"outbox.event.order", "orders", "order,shop.event.invoice", "eu.a.event.order,b.event.order"})
    void topicsThatShowTheirAggregateTypeNeedNoProperty(String topics) {
        starts(Orders.class, "topics=" + topics);
    }

    @ParameterizedTest
    @ValueSource(strings = {"shop.event.orders", "orders,outbox.event.invoice", "outbox.event.order,old-orders"})
    void otherTopicsAreRefusedUntilAPropertyNamesThem(String topics) {
        assertThat(failure(Orders.class, "topics=" + topics)).contains("outbox.inbox.topics.");

        starts(Orders.class, "topics=" + topics, "outbox.inbox.topics.order=.*orders");
    }

    @Test
    void twoClassesOfOneEventTypeNeedSeparateTopics() {
        starts(SameEventType.class, "topics=outbox.event.order,outbox.event.invoice");

        assertThat(failure(SameEventType.class, "topics=all")).contains("outbox.inbox.topics.");
        assertThat(failure(
                        SameEventType.class,
                        "topics=all",
                        "outbox.inbox.topics.order=all",
                        "outbox.inbox.topics.invoice=all"))
                .contains("'Cancelled'");
    }

    @Test
    void aMalformedTopicPatternIsRefused() {
        application
                .withUserConfiguration(Orders.class)
                .withPropertyValues("topics=orders", "outbox.inbox.topics.order=*orders")
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("outbox.inbox.topics.order"));
    }

    @Test
    void aDefaultTransactionManagerOfAnotherDataSourceIsRefused() {
        application
                .withBean("other", DataSource.class, DriverManagerDataSource::new, bean -> bean.setPrimary(true))
                .withUserConfiguration(Batch.class)
                .run(context ->
                        assertThat(context).getFailure().hasStackTraceContaining("outbox.inbox.transaction-manager"));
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
