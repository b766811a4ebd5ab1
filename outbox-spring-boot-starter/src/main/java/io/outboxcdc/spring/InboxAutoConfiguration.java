package io.outboxcdc.spring;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import io.outboxcdc.sql.TableName;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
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
import org.springframework.kafka.support.converter.RecordMessageConverter;
import org.springframework.transaction.PlatformTransactionManager;

import java.time.Duration;
import java.util.Optional;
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
    @DependsOn("outboxSqlInstaller")
    InboxGroups inboxGroups(
            DataSource dataSource,
            PlatformTransactionManager transactionManager,
            OutboxProperties properties,
            ObjectProvider<ObservationRegistry> observations,
            ObjectProvider<InboxGroups.Observer> observers) {
        return new InboxGroups(
                new ManagedTransactions(dataSource, transactionManager),
                properties.inbox(),
                observations.getIfUnique(() -> ObservationRegistry.NOOP),
                observers.stream().toList());
    }

    /** Not a default candidate, so injecting Boot's factory by type stays unambiguous. */
    @Bean(defaultCandidate = false)
    ConcurrentKafkaListenerContainerFactory<byte[], byte[]> inboxContainerFactory(
            ConsumerFactory<?, ?> kafkaConsumerFactory,
            InboxGroups groups,
            PayloadMapper mapper,
            ObjectProvider<RecordMessageConverter> converter,
            Environment environment) {
        InboxContainerFactory factory = new InboxContainerFactory(kafkaConsumerFactory, groups);
        factory.setRecordMessageConverter(converter.getIfUnique(() -> new PayloadConverter(mapper)));
        Binder binder = Binder.get(environment);
        binder.bind("spring.kafka.listener.auto-startup", Boolean.class).ifBound(factory::setAutoStartup);
        binder.bind("spring.kafka.listener.concurrency", Integer.class).ifBound(factory::setConcurrency);
        binder.bind("spring.kafka.listener.auth-exception-retry-interval", Duration.class)
                .ifBound(factory.getContainerProperties()::setAuthExceptionRetryInterval);
        return factory;
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterRegistry.class)
    static class Metrics {
        @Bean
        @Lazy
        InboxGroups.Observer inboxMetrics(
                ObjectProvider<MeterRegistry> registry, DataSource dataSource, OutboxProperties properties) {
            return (group, receiver) -> Optional.ofNullable(registry.getIfAvailable())
                    .map(meters -> new InboxMetrics(
                            meters,
                            group,
                            receiver,
                            dataSource,
                            TableName.parse(properties.inbox().table())));
        }
    }
}
