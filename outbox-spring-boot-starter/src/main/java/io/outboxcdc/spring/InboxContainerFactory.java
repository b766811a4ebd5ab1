package io.outboxcdc.spring;

import io.outboxcdc.client.inbox.InboxReceiver;
import io.outboxcdc.client.inbox.ReceivingConsumer;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.kafka.KafkaException;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.config.KafkaListenerEndpoint;
import org.springframework.kafka.config.MultiMethodKafkaListenerEndpoint;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.listener.AcknowledgingConsumerAwareMessageListener;
import org.springframework.kafka.listener.BatchMessageListener;
import org.springframework.kafka.listener.ConcurrentMessageListenerContainer;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.kafka.listener.adapter.AbstractDelegatingMessageListenerAdapter;
import org.springframework.kafka.support.Acknowledgment;
import org.springframework.util.StringUtils;
import org.springframework.util.backoff.ExponentialBackOff;

import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** Creates listener containers that pass each record through the inbox before its offset is committed. */
final class InboxContainerFactory extends ConcurrentKafkaListenerContainerFactory<byte[], byte[]> {

    private static final long MAX_BACKOFF_MILLIS = 10_000;

    private final ConsumerFactory<byte[], byte[]> applicationConsumers;
    private final Map<String, Object> config;
    private final InboxGroups groups;
    private final ListenerRules rules;
    private final RecordHandlers handlers;

    @SuppressWarnings("unchecked") // The consumer factory's listeners and post-processors ignore the record types.
    InboxContainerFactory(
            ConsumerFactory<?, ?> consumers, InboxGroups groups, ListenerRules rules, RecordHandlers handlers) {
        this.applicationConsumers = (ConsumerFactory<byte[], byte[]>) consumers;
        this.groups = groups;
        this.rules = rules;
        this.handlers = handlers;
        this.config = new HashMap<>(consumers.getConfigurationProperties());
        config.putAll(ListenerRules.REQUIRED);
        config.putIfAbsent(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
        config.putIfAbsent(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, "false");
        ConsumerFactory<byte[], byte[]> raw =
                new DefaultKafkaConsumerFactory<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        applicationConsumers.getListeners().forEach(raw::addListener);
        applicationConsumers.getPostProcessors().forEach(raw::addPostProcessor);
        setConsumerFactory(raw);
        setRecordMessageConverter(handlers.converter());
    }

    @Override
    public ConcurrentMessageListenerContainer<byte[], byte[]> createListenerContainer(KafkaListenerEndpoint endpoint) {
        Map<String, Object> effective = configOf(endpoint);
        rules.check(endpoint, effective);
        String group = String.valueOf(effective.get(ConsumerConfig.GROUP_ID_CONFIG));
        AtomicReference<ContainerRules> built = new AtomicReference<>();
        InboxContainer container =
                createAttached(endpoint, groups.named(group).receiver(), () -> Objects.requireNonNull(built.get()));
        ContainerProperties properties = container.getContainerProperties();
        Object listener = Objects.requireNonNull(properties.getMessageListener());
        if (listener instanceof BatchMessageListener) {
            ListenerRules.refuse(endpoint, Set.of(ListenerRules.NO_BATCH));
        }

        RecordDecoder decoder = new RecordDecoder(applicationConsumers, effective, declaresPayloadType(endpoint));
        groups.named(group)
                .dispatcher()
                .add(new InboxEndpoint(container, handlers.create(endpoint, listener, group, decoder), decoder));
        properties.setMessageListener(new Receiving(listener));
        DefaultErrorHandler errorHandler = neverSkipping();
        container.setCommonErrorHandler(errorHandler);
        built.set(new ContainerRules(container, errorHandler, endpoint));
        return container;
    }

    /**
     * Creates a container whose consumers are attached to the group's inbox. A container keeps the consumer factory that is set
     * when it is created.
     */
    @SuppressWarnings("unchecked") // The proxy has the record types of the factory that it wraps.
    private synchronized InboxContainer createAttached(
            KafkaListenerEndpoint endpoint, InboxReceiver receiver, Supplier<ContainerRules> checks) {
        ConsumerFactory<? super byte[], ? super byte[]> shared = Objects.requireNonNull(getConsumerFactory());
        ProxyFactory attaching = new ProxyFactory(shared);
        attaching.addAdvice(new AttachedConsumers((ConsumerFactory<byte[], byte[]>) shared, receiver, checks));
        setConsumerFactory((ConsumerFactory<byte[], byte[]>) attaching.getProxy());
        try {
            return (InboxContainer) super.createListenerContainer(endpoint);
        } finally {
            setConsumerFactory(shared);
        }
    }

    @Override
    protected InboxContainer createContainerInstance(KafkaListenerEndpoint endpoint) {
        return new InboxContainer(
                Objects.requireNonNull(getConsumerFactory()),
                super.createContainerInstance(endpoint).getContainerProperties(),
                groups.access());
    }

    private static boolean declaresPayloadType(KafkaListenerEndpoint endpoint) {
        return ListenerMethod.of(endpoint).stream()
                .anyMatch(method -> endpoint instanceof MultiMethodKafkaListenerEndpoint
                        ? method.isTyped()
                        : method.payload().resolve() != null);
    }

    private Map<String, Object> configOf(KafkaListenerEndpoint endpoint) {
        Map<String, Object> effective = new HashMap<>(config);
        Properties overrides = endpoint.getConsumerProperties();
        if (overrides != null) {
            overrides.forEach((name, value) -> effective.put(name.toString(), value));
        }
        if (StringUtils.hasText(endpoint.getGroupId())) {
            effective.put(ConsumerConfig.GROUP_ID_CONFIG, endpoint.getGroupId());
        }
        return effective;
    }

    /**
     * An error handler that retries forever. It sees only records that the inbox could not store, which Spring's default would
     * skip after ten attempts.
     */
    private static DefaultErrorHandler neverSkipping() {
        ExponentialBackOff backOff = new ExponentialBackOff(50, 1.5);
        backOff.setMaxInterval(MAX_BACKOFF_MILLIS);
        DefaultErrorHandler handler = new DefaultErrorHandler(
                (record, failure) -> {
                    throw new KafkaException("The inbox has not stored the record, so it cannot be skipped.", failure);
                },
                backOff);
        handler.setClassifications(Map.of(), true);
        return handler;
    }

    /** The superclass forwards the callbacks of ConsumerSeekAware. */
    private static final class Receiving extends AbstractDelegatingMessageListenerAdapter<Object>
            implements AcknowledgingConsumerAwareMessageListener<byte[], byte[]> {
        Receiving(Object listener) {
            super(listener);
        }

        /** Keeps the container from finding the adapter and replacing its observation registry. */
        @Override
        @SuppressWarnings("UnnecessaryMethodReference") // The container would unwrap "this" forever.
        public AcknowledgingConsumerAwareMessageListener<byte[], byte[]> getDelegate() {
            return this::onMessage;
        }

        @Override
        public void onMessage(
                ConsumerRecord<byte[], byte[]> record,
                @Nullable Acknowledgment acknowledgment,
                @Nullable Consumer<?, ?> consumer) {
            InterceptingHandler.POLLING.set(consumer);
            try {
                ((ReceivingConsumer) Objects.requireNonNull(consumer)).receive(record);
            } catch (SQLException | RuntimeException e) {
                // Spring logs nothing about the cause while it retries.
                String problem = "The inbox cannot store " + record.topic() + "-" + record.partition() + "@"
                        + record.offset() + " and will retry. " + InboxTask.describe(e);
                logger.warn(problem);
                throw new KafkaException(problem);
            } finally {
                InterceptingHandler.POLLING.remove();
            }
            if (acknowledgment != null) {
                acknowledgment.acknowledge();
            }
        }
    }
}
