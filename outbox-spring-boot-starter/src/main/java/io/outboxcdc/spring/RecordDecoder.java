package io.outboxcdc.spring;

import io.outboxcdc.client.inbox.InboxMessage;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.log.LogAccessor;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.support.serializer.SerializationUtils;
import org.springframework.util.ClassUtils;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Applies the application's deserializers after the claim, so that an unreadable record is stored like any other failure. */
final class RecordDecoder implements AutoCloseable {

    /**
     * The prefix of the header that {@code ErrorHandlingDeserializer} adds on a failure. It then returns null, which must not be
     * mistaken for a tombstone.
     */
    private static final String FAILURE_HEADER = "springDeserializerException";

    private static final LogAccessor LOG = new LogAccessor(RecordDecoder.class);

    private final boolean payloadTypeDeclared;
    private final Deserializer<?> keys;
    private final Deserializer<?> values;
    private final List<Deserializer<?>> owned = new ArrayList<>();

    RecordDecoder(ConsumerFactory<?, ?> consumers, Map<String, Object> config, boolean payloadTypeDeclared) {
        this.payloadTypeDeclared = payloadTypeDeclared;
        this.keys = configured(consumers.getKeyDeserializer(), config, true);
        this.values = configured(consumers.getValueDeserializer(), config, false);
    }

    private Deserializer<?> configured(@Nullable Deserializer<?> given, Map<String, Object> config, boolean isKey) {
        Deserializer<?> deserializer = given;
        if (deserializer == null) {
            Object setting = config.getOrDefault(
                    isKey
                            ? ConsumerConfig.KEY_DESERIALIZER_CLASS_CONFIG
                            : ConsumerConfig.VALUE_DESERIALIZER_CLASS_CONFIG,
                    StringDeserializer.class);
            Class<?> type = setting instanceof Class<?> loaded
                    ? loaded
                    : ClassUtils.resolveClassName(setting.toString().trim(), null);
            deserializer = (Deserializer<?>) BeanUtils.instantiateClass(type);
            owned.add(deserializer);
        }
        deserializer.configure(config, isKey);
        return deserializer;
    }

    /** Whether values remain text or bytes, which a converter has to read. */
    boolean leavesValuesRaw() {
        return values.getClass() == StringDeserializer.class || values.getClass() == ByteArrayDeserializer.class;
    }

    /** Synchronized because deserializers need not be thread-safe. */
    synchronized ConsumerRecord<Object, Object> decode(InboxMessage message) {
        Headers headers = new RecordHeaders();
        message.headers().stream()
                .filter(header -> !header.name().startsWith(FAILURE_HEADER))
                .forEach(header -> headers.add(header.name(), header.value()));
        Object key = message.key() == null ? null : deserialize(keys, message, headers, message.key());
        Object value = message.value() == null ? null : value(message, headers, message.value());
        return new ConsumerRecord<>(
                message.topic(),
                message.partition(),
                message.offset(),
                message.time().toEpochMilli(),
                TimestampType.CREATE_TIME,
                size(message.key()),
                size(message.value()),
                key,
                value,
                headers,
                Optional.empty());
    }

    private @Nullable Object value(InboxMessage message, Headers headers, byte[] bytes) {
        try {
            return deserialize(values, message, headers, bytes);
        } catch (RuntimeException e) {
            // Spring's JSON deserializers need a Java class name in a header, which events lack. Return the text, to be
            // converted to the listener's parameter type.
            if (payloadTypeDeclared
                    && NestedExceptionUtils.getMostSpecificCause(e) instanceof IllegalStateException cause
                    && String.valueOf(cause.getMessage()).startsWith("No type information in headers")) {
                return new String(bytes, StandardCharsets.UTF_8);
            }
            throw e;
        }
    }

    private static @Nullable Object deserialize(
            Deserializer<?> deserializer, InboxMessage message, Headers headers, byte[] bytes) {
        Object result = deserializer.deserialize(message.topic(), headers, bytes);
        for (Header header : headers.toArray()) {
            if (header.key().startsWith(FAILURE_HEADER)) {
                headers.remove(header.key());
                throw new IllegalArgumentException(
                        "Cannot deserialize the record at " + message.place(),
                        SerializationUtils.byteArrayToDeserializationException(LOG, header));
            }
        }
        return result;
    }

    private static int size(byte @Nullable [] bytes) {
        return bytes == null ? ConsumerRecord.NULL_SIZE : bytes.length;
    }

    @Override
    public synchronized void close() {
        owned.forEach(Deserializer::close);
    }
}
