package io.outboxcdc.spring;

import org.springframework.kafka.config.KafkaListenerEndpoint;
import org.springframework.kafka.listener.CommonContainerStoppingErrorHandler;
import org.springframework.kafka.listener.CommonErrorHandler;
import org.springframework.kafka.listener.ConcurrentMessageListenerContainer;
import org.springframework.kafka.listener.ContainerProperties;

import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Checks a container when it starts. Retry topics, customizers and post-processors can change it after the factory has created
 * it, where {@link ListenerRules} cannot see them.
 */
record ContainerRules(
        ConcurrentMessageListenerContainer<byte[], byte[]> container,
        CommonErrorHandler errorHandler,
        KafkaListenerEndpoint endpoint) {

    static final String NO_RETRY_TOPICS =
            "remove @RetryableTopic, or exclude its topics from the RetryTopicConfiguration, and use outbox.inbox.retry.*";

    /** @param config the settings of the Kafka consumer that is about to be created */
    // The error handler must be our instance. A container still uses the older kind of transaction manager.
    @SuppressWarnings({"ReferenceEquality", "deprecation", "removal"})
    void check(Map<String, Object> config) {
        Set<String> problems = new LinkedHashSet<>();
        ListenerRules.checkConsumer(config, problems);
        CommonErrorHandler actual = container.getCommonErrorHandler();
        if (actual != errorHandler && !(actual instanceof CommonContainerStoppingErrorHandler)) {
            problems.add(
                    "do not replace the container's error handler, because another one skips a message that the inbox"
                            + " could not store. If retry topics replace it, " + NO_RETRY_TOPICS);
        }
        ContainerProperties properties = container.getContainerProperties();
        if (properties.getKafkaAwareTransactionManager() != null || properties.getTransactionManager() != null) {
            problems.add("remove the container's transaction manager, which skips a message after ten rollbacks");
        }
        ListenerRules.refuse(endpoint, problems);
    }
}
