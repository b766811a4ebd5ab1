package io.outboxcdc.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextAware;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

import java.util.Objects;

/** Listens for raised events in every application, so that one without JDBC gets an exception instead of losing them. */
@AutoConfiguration
final class RaisedEventsAutoConfiguration {

    /** Conditional because events also reach a parent context, whose listener would write them again. */
    @Bean
    @ConditionalOnMissingBean
    static Registrar outboxAggregateEventListener() {
        return new Registrar();
    }

    /** The listener is not a bean itself, because Spring removes such a listener while other beans are still shutting down. */
    static final class Registrar
            implements BeanFactoryPostProcessor, ApplicationContextAware, SmartInitializingSingleton {
        private @Nullable AggregateEventListener listener;

        @Override
        public void setApplicationContext(ApplicationContext context) {
            ConfigurableApplicationContext configurable = (ConfigurableApplicationContext) context;
            listener = new AggregateEventListener(configurable);
            configurable.addApplicationListener(listener);
        }

        @Override
        public void afterSingletonsInstantiated() {
            Objects.requireNonNull(listener).checkAtStartup();
        }

        /** Being a post-processor makes Spring create this bean before all others. */
        @Override
        public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {}
    }

    private RaisedEventsAutoConfiguration() {}
}
