package io.outboxcdc.boot;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.Bean;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.Environment;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.ConcurrentMessageListenerContainer;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.kafka.retrytopic.RetryTopicConfiguration;
import org.springframework.kafka.retrytopic.RetryTopicConfigurationBuilder;
import org.springframework.kafka.transaction.KafkaTransactionManager;
import org.springframework.scheduling.annotation.EnableScheduling;

import java.util.Map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

/** Configuration outside a listener's annotations must not make its container skip messages. */
@Tag("full")
class ContainerRulesIT extends ListenerFixture {

    static class Orders extends Recording {
        @KafkaListener(id = "orders", groupId = TOPIC, topics = TOPIC, containerFactory = INBOX)
        void on(OrderPlaced event) {
            effect(event.item());
        }

        public void dead(String payload) {
            effect("dead");
        }
    }

    @EnableScheduling
    static class RetryTopics {
        @Bean
        Orders orders() {
            return new Orders();
        }

        @Bean
        RetryTopicConfiguration retryTopics(KafkaTemplate<?, ?> template, Environment environment) {
            RetryTopicConfigurationBuilder builder =
                    RetryTopicConfigurationBuilder.newInstance().doNotAutoCreateRetryTopics();
            return switch (environment.getRequiredProperty("variant")) {
                case "own handler" -> builder.dltHandlerMethod("orders", "dead").create(template);
                case "no further topics" ->
                    builder.maxAttempts(1).doNotConfigureDlt().create(template);
                case "excluded" ->
                    builder.excludeTopic(environment.getRequiredProperty("topic"))
                            .create(template);
                default -> builder.create(template);
            };
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"own handler", "default handler", "no further topics"})
    void retryTopicsAreRefusedAsTheAnnotationIs(String variant) {
        Throwable failure = catchThrowable(() -> start(RetryTopics.class, "variant=" + variant));

        assertThat(NestedExceptionUtils.getMostSpecificCause(failure))
                .hasMessageContainingAll("@RetryableTopic", "RetryTopicConfiguration", "outbox.inbox.retry")
                .hasMessageNotContaining("Acknowledgment");
    }

    @Test
    void retryTopicsForOtherListenersAreAccepted() {
        start(RetryTopics.class, "variant=excluded");

        place("k", "a");

        awaitEffects("a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"error handler", "transaction manager", "isolation.level"})
    void aContainerThatWasChangedDoesNotStart(String change) {
        start(Orders.class, "spring.kafka.listener.auto-startup=false");
        var container = (ConcurrentMessageListenerContainer<?, ?>)
                context.getBean(KafkaListenerEndpointRegistry.class).getListenerContainer("orders");
        ContainerProperties properties = container.getContainerProperties();

        switch (change) {
            case "error handler" -> container.setCommonErrorHandler(new DefaultErrorHandler());
            case "transaction manager" ->
                properties.setKafkaAwareTransactionManager(new KafkaTransactionManager<>(
                        new DefaultKafkaProducerFactory<>(Map.of("transactional.id", "t"))));
            default -> properties.getKafkaConsumerProperties().setProperty(change, "read_uncommitted");
        }

        assertThatThrownBy(container::start).hasMessageContainingAll("Orders.on", change);
    }
}
