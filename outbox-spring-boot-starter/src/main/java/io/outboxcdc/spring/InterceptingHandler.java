package io.outboxcdc.spring;

import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;
import org.springframework.kafka.KafkaException;
import org.springframework.kafka.listener.RecordInterceptor;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Applies the application's interceptor to each attempt. If the container applied it, it would see only raw bytes, and no
 * retries.
 */
final class InterceptingHandler implements RecordHandler {

    /** Set while a container's thread passes a record to the inbox. */
    static final ThreadLocal<@Nullable Consumer<?, ?>> POLLING = new ThreadLocal<>();

    private final RecordInterceptor<Object, Object> interceptor;
    private final RecordHandler next;
    private final Consumer<?, ?> detached;

    InterceptingHandler(RecordInterceptor<Object, Object> interceptor, RecordHandler next, String group) {
        this.interceptor = interceptor;
        this.next = next;
        this.detached = detached(group);
    }

    @Override
    @SuppressWarnings("unchecked") // An interceptor does not poll, so the consumer's record types do not matter.
    public Outcome handle(ConsumerRecord<Object, Object> record) {
        var consumer = (Consumer<Object, Object>) Objects.requireNonNullElse(POLLING.get(), detached);
        Completion completion = new Completion(record, consumer);
        try {
            interceptor.setupThreadState(consumer);
            ConsumerRecord<Object, Object> intercepted = interceptor.intercept(record, consumer);
            if (intercepted == null) {
                return Outcome.FILTERED;
            }
            completion.record = intercepted;
            return next.handle(intercepted);
        } catch (RuntimeException e) {
            completion.failure = e;
            throw e;
        } finally {
            // Register the completion last, so that the JPA flush and the listener's callbacks still have the
            // interceptor's context.
            TransactionSynchronizationManager.registerSynchronization(completion);
        }
    }

    /** A stand-in consumer for retries, whose thread must not use the container's consumer. */
    // Kafka has no other way to create the metadata, and a proxy equals only itself.
    @SuppressWarnings({"removal", "ReferenceEquality"})
    private static Consumer<?, ?> detached(String group) {
        InvocationHandler answers = (proxy, method, arguments) -> switch (method.getName()) {
            case "groupMetadata" -> new ConsumerGroupMetadata(group);
            case "assignment", "subscription", "paused" -> Set.of();
            case "metrics" -> Map.of();
            case "currentLag" -> OptionalLong.empty();
            case "toString" -> "inbox retries of " + group;
            case "hashCode" -> System.identityHashCode(proxy);
            case "equals" -> proxy == arguments[0];
            default ->
                throw new UnsupportedOperationException("A RecordInterceptor cannot call Consumer." + method.getName()
                        + " for a stored message. Skip the call if assignment() is empty.");
        };
        return (Consumer<?, ?>)
                Proxy.newProxyInstance(Consumer.class.getClassLoader(), new Class<?>[] {Consumer.class}, answers);
    }

    private final class Completion implements TransactionSynchronization {
        private final Consumer<Object, Object> consumer;
        private ConsumerRecord<Object, Object> record;
        private @Nullable Exception failure;

        Completion(ConsumerRecord<Object, Object> record, Consumer<Object, Object> consumer) {
            this.record = record;
            this.consumer = consumer;
        }

        @Override
        public void afterCompletion(int status) {
            try {
                if (status == STATUS_COMMITTED) {
                    interceptor.success(record, consumer);
                } else {
                    interceptor.failure(
                            record,
                            failure == null ? new KafkaException("The transaction did not commit.") : failure,
                            consumer);
                }
            } finally {
                try {
                    interceptor.afterRecord(record, consumer);
                } finally {
                    interceptor.clearThreadState(consumer);
                }
            }
        }
    }
}
