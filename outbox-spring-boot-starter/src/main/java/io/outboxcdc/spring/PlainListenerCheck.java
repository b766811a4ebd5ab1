package io.outboxcdc.spring;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.config.KafkaListenerConfigUtils;
import org.springframework.kafka.core.ConsumerFactory;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Checks a Modulith application's ordinary listeners, which can depend on its Kafka module without naming it. */
record PlainListenerCheck(ConfigurableListableBeanFactory beans, boolean replacesKafka, List<String> unsafe) {
    private static final Log LOG = LogFactory.getLog(PlainListenerCheck.class);
    private static final String KEEP_MODULE = " Keep the dependency spring-modulith-events-kafka, and set "
            + ModulithKafkaSwitch.PROPERTY + "=true." + ModulithKafkaSwitch.MANUAL;

    /** Adds what can skip or repeat an effect to {@code unsafe}. */
    void run() {
        Stream.of(beans.getSingletonNames())
                .map(beans::getSingleton)
                .filter(Objects::nonNull)
                .flatMap(MissingInboxCheck::onDefaultFactory)
                .forEach(this::check);
    }

    private void check(ListenerMethod listener) {
        if (!beans.containsBean(KafkaListenerConfigUtils.KAFKA_LISTENER_ANNOTATION_PROCESSOR_BEAN_NAME)) {
            LOG.warn("MODULITH_LISTENER_NOT_STARTED: " + listener
                    + " will not start without Spring Boot's Kafka auto-configuration." + KEEP_MODULE);
        } else if (beans.getSingleton("kafkaListenerContainerFactory")
                        instanceof ConcurrentKafkaListenerContainerFactory<?, ?> factory
                && factory.getConsumerFactory() != null) {
            checkConsumer(listener, factory, factory.getConsumerFactory());
        }
    }

    private void checkConsumer(ListenerMethod listener, Object factory, ConsumerFactory<?, ?> consumers) {
        // A listener's own properties can contain expressions, so its effective settings are unknown.
        if (MissingInboxCheck.annotations(listener)
                .anyMatch(own -> own.properties().length > 0
                        || !own.contentTypeConverter().isEmpty())) {
            return;
        }
        if (!listener.payload().toClass().getPackageName().startsWith("java.")
                && deliversRawValues(consumers)
                && new DirectFieldAccessor(factory).getPropertyValue("recordMessageConverter") == null) {
            unsafe.add("MODULITH_NO_CONVERTER: " + listener
                    + " has no JSON converter or deserializer, and Spring skips the records that it cannot convert."
                    + KEEP_MODULE + MissingInboxCheck.OPT_OUT);
        }
        Object isolation = consumers.getConfigurationProperties().get(ConsumerConfig.ISOLATION_LEVEL_CONFIG);
        if (replacesKafka && !"read_committed".equalsIgnoreCase(String.valueOf(isolation))) {
            unsafe.add("MODULITH_READ_UNCOMMITTED: " + listener
                    + " also receives aborted copies of outbox events. Set spring.kafka.consumer.isolation-level=read_committed."
                    + MissingInboxCheck.OPT_OUT);
        }
    }

    private static boolean deliversRawValues(ConsumerFactory<?, ?> consumers) {
        String setting = String.valueOf(
                consumers.getConfigurationProperties().get(ConsumerConfig.VALUE_DESERIALIZER_CLASS_CONFIG));
        return consumers.getValueDeserializer() == null
                && (setting.endsWith(StringDeserializer.class.getName())
                        || setting.endsWith(ByteArrayDeserializer.class.getName()));
    }
}
