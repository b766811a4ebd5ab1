package io.outboxcdc.spring;

import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.propagation.Propagator;
import io.outboxcdc.client.outbox.Outbox;
import io.outboxcdc.client.outbox.TraceContext;
import io.outboxcdc.sql.TableName;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.DependsOn;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;

import javax.sql.DataSource;

/** Provides the {@link OutboxPublisher} and installs the SQL. Boot's classes are named as text because Boot 4 moved them. */
@AutoConfiguration(
        afterName = {
            "org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration",
            "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration"
        })
@ConditionalOnClass(JdbcTemplate.class)
@EnableConfigurationProperties(OutboxProperties.class)
@Import(RaisedEventsAutoConfiguration.class)
public final class OutboxAutoConfiguration {

    @Bean
    static TransactionTracker outboxTransactionTracker() {
        return new TransactionTracker();
    }

    @Bean
    @Lazy(false)
    @ConditionalOnMissingBean
    PayloadMapper outboxPayloadMapper(BeanFactory beans, Environment environment) {
        return new JacksonPayloadMapper(beans, Binder.get(environment));
    }

    @Bean
    @ConditionalOnMissingBean
    Outbox outboxWriter(OutboxProperties properties, PayloadMapper mapper, ObjectProvider<TraceContext> trace) {
        return Outbox.builder()
                .table(TableName.parse(properties.table()))
                .maxRecordBytes((int) properties.maxRecordSize().toBytes())
                .json(mapper)
                .traceContext(trace.getIfAvailable(TraceContext::detect))
                .build();
    }

    /** Installs the SQL after the application's migrations, because Flyway refuses a schema that has tables and no history. */
    @Bean
    @Lazy(false)
    @DependsOnDatabaseInitialization
    SqlInstaller outboxSqlInstaller(
            ObjectProvider<DataSource> dataSource, OutboxProperties properties, ListableBeanFactory beans) {
        return new SqlInstaller(
                dataSource::getObject, () -> InboxDatabase.chosenSource(properties.inbox(), beans), properties);
    }

    @Bean
    @ConditionalOnMissingBean
    @ConditionalOnSingleCandidate(DataSource.class)
    @DependsOn("outboxSqlInstaller")
    OutboxPublisher outboxPublisher(Outbox outbox, DataSource dataSource, OutboxProperties properties) {
        return new OutboxPublisher(outbox, dataSource, properties.lock());
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(Tracer.class)
    static class Tracing {
        @Bean
        @ConditionalOnMissingBean
        TraceContext outboxTraceContext(ObjectProvider<Tracer> tracer, ObjectProvider<Propagator> propagator) {
            return new MicrometerTraceContext(
                    tracer.getIfAvailable(() -> Tracer.NOOP), propagator.getIfAvailable(() -> Propagator.NOOP));
        }
    }
}
