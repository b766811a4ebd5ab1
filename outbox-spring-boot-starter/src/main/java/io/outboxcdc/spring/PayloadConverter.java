package io.outboxcdc.spring;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.kafka.support.KafkaNull;
import org.springframework.kafka.support.converter.MessagingMessageConverter;
import org.springframework.util.Assert;

import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** Reads a JSON value as the type of the listener's payload parameter. */
final class PayloadConverter extends MessagingMessageConverter {

    private final PayloadMapper mapper;

    PayloadConverter(PayloadMapper mapper) {
        this.mapper = mapper;
        setHeaderMapper(new TextHeaderMapper());
    }

    boolean lacksMapper() {
        return mapper instanceof JacksonPayloadMapper jackson && jackson.lacksJackson();
    }

    @Override
    protected Object extractAndConvertValue(ConsumerRecord<?, ?> record, @Nullable Type type) {
        Object value = record.value();
        if (value == null) {
            return KafkaNull.INSTANCE;
        }
        Class<?> wanted = ResolvableType.forType(type).toClass();
        if (type == null || wanted.isInstance(value) || !(value instanceof String || value instanceof byte[])) {
            return value;
        }
        // Decoding as text has already replaced any bytes that are not UTF-8.
        Assert.state(
                wanted != byte[].class,
                "A byte[] payload needs value.deserializer=" + ByteArrayDeserializer.class.getName());
        String text = value instanceof byte[] bytes ? new String(bytes, StandardCharsets.UTF_8) : (String) value;
        try {
            return wanted == String.class
                    ? text
                    : Objects.requireNonNullElse(mapper.read(text, type), KafkaNull.INSTANCE);
        } catch (Exception e) {
            throw new IllegalArgumentException(
                    "Cannot read the payload as " + type.getTypeName() + ": " + e.getMessage(), e);
        }
    }
}
