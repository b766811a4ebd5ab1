package io.outboxcdc.spring;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.DependsOn;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.listener.RecordInterceptor;
import org.springframework.kafka.listener.adapter.RecordFilterStrategy;
import org.springframework.kafka.support.converter.RecordMessageConverter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.util.function.SingletonSupplier;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import javax.sql.DataSource;

/**
 * Provides the factory for {@code @KafkaListener(containerFactory = "inboxContainerFactory")}. The beans are lazy, so
 * an application without such a listener is unaffected.
 */
@AutoConfiguration(after = OutboxAutoConfiguration.class)
@ConditionalOnClass({JdbcTemplate.class, KafkaListener.class})
@ConditionalOnBean(SqlInstaller.class)
@Lazy
public final class InboxAutoConfiguration {

    @Bean
    static MissingInboxCheck outboxMissingInboxCheck() {
        return new MissingInboxCheck();
    }

    @Bean
    InboxDatabase outboxInboxDatabase(
            OutboxProperties properties,
            ListableBeanFactory beans,
            ObjectProvider<DataSource> dataSource,
            ObjectProvider<PlatformTransactionManager> transactionManager) {
        return InboxDatabase.resolve(properties.inbox(), beans, dataSource::getObject, transactionManager::getObject);
    }

    @Bean
    @DependsOn("outboxSqlInstaller")
    InboxGroups inboxGroups(
            InboxDatabase database,
            OutboxProperties properties,
            ObjectProvider<ObservationRegistry> observations,
            ObjectProvider<InboxGroups.Observer> observers,
            ListableBeanFactory beans) {
        return new InboxGroups(
                database,
                properties.inbox(),
                observations.getIfUnique(() -> ObservationRegistry.NOOP),
                UnsampledScopes.of(beans),
                observers.stream().toList());
    }

    /** Not a default candidate, so injecting Boot's factory by type stays unambiguous. */
    @Bean(defaultCandidate = false)
    ConcurrentKafkaListenerContainerFactory<byte[], byte[]> inboxContainerFactory(
            ConsumerFactory<?, ?> kafkaConsumerFactory,
            InboxGroups groups,
            PayloadMapper mapper,
            ObjectProvider<RecordMessageConverter> converter,
            ObjectProvider<RecordInterceptor<Object, Object>> interceptor,
            ObjectProvider<RecordFilterStrategy<Object, Object>> filter,
            InboxDatabase database,
            OutboxProperties properties,
            ListableBeanFactory beans,
            Environment environment) {
        ListenerSettings settings = new ListenerSettings(Binder.get(environment), beans);
        Map<String, Pattern> topics = settings.topicsByAggregateType();
        RecordHandlers handlers = new RecordHandlers(
                settings.unique(converter, RecordMessageConverter.class).orElseGet(() -> new PayloadConverter(mapper)),
                // Resolve the interceptor and the filter lazily, because they may depend on the listener bean that is
                // being created.
                SingletonSupplier.of(() -> settings.unique(interceptor, RecordInterceptor.class)),
                SingletonSupplier.of(() -> settings.unique(filter, RecordFilterStrategy.class)),
                properties.inbox().unhandled(),
                topics);
        ListenerRules rules =
                new ListenerRules(new TransactionRules(beans, database.manager()), settings.batchByDefault(), topics);
        InboxContainerFactory factory = new InboxContainerFactory(kafkaConsumerFactory, groups, rules, handlers);
        settings.applyTo(factory);
        return factory;
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterRegistry.class)
    static class Metrics {
        @Bean
        @Lazy
        InboxGroups.Observer inboxMetrics(ObjectProvider<MeterRegistry> registry) {
            return group -> registry.ifAvailable(meters -> InboxMetrics.register(meters, group));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(Endpoint.class)
    static class Actuator {

        @Bean
        InboxActuatorEndpoint outboxInboxEndpoint(ConfigurableListableBeanFactory beans) {
            return new InboxActuatorEndpoint(() -> groups(beans));
        }

        @Bean
        @Lazy(false)
        @ConditionalOnMissingBean(name = "inboxHealthIndicator")
        @ConditionalOnExpression("${management.health.inbox.enabled:${management.health.defaults.enabled:true}}")
        InboxHealth inboxHealthIndicator(ConfigurableListableBeanFactory beans) {
            return new InboxHealth(() -> groups(beans));
        }

        /** Does not create the bean, which needs a data source that an application without inbox listeners may lack. */
        private static List<InboxGroups.Group> groups(ConfigurableListableBeanFactory beans) {
            return beans.getSingleton("inboxGroups") instanceof InboxGroups groups ? groups.all() : List.of();
        }
    }
}
