package io.outboxcdc.spring;

import io.outboxcdc.client.outbox.Payload;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.ResolvableType;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.kafka.support.converter.MessagingMessageConverter;
import org.springframework.kafka.support.converter.RecordMessageConverter;
import org.springframework.messaging.Message;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.util.ClassUtils;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Builds the record that {@code spring-modulith-events-kafka} would send. It uses the converter and value serializer of the
 * application's {@code KafkaTemplate}, so type mappings and header encodings stay as they are. It never connects to Kafka.
 */
final class ModulithKafkaFormat {
    private static final Log LOG = LogFactory.getLog(ModulithKafkaFormat.class);

    private final RecordMessageConverter converter;
    private final Serializer<Object> serializer;

    private ModulithKafkaFormat(KafkaTemplate<Object, Object> template) {
        this.converter = template.getMessageConverter();
        this.serializer = valueSerializer(template.getProducerFactory());
        if (converter.getClass() == MessagingMessageConverter.class
                && Set.<Class<?>>of(StringSerializer.class, ByteArraySerializer.class)
                        .contains(serializer.getClass())) {
            LOG.warn(
                    "MODULITH_NO_CONVERTER: the KafkaTemplate has no JSON converter or serializer, so raising an event that"
                            + " needs one will throw. Keep the dependency spring-modulith-events-kafka."
                            + ModulithKafkaSwitch.MANUAL);
        }
    }

    /** Empty without the template that Modulith would use. */
    static Optional<ModulithKafkaFormat> of(BeanFactory beans) {
        ObjectProvider<KafkaTemplate<Object, Object>> templates = beans.getBeanProvider(
                ResolvableType.forClassWithGenerics(KafkaTemplate.class, Object.class, Object.class));
        ObjectProvider<KafkaTemplate<Object, Object>> untyped =
                beans.getBeanProvider(ResolvableType.forRawClass(KafkaTemplate.class));
        return Optional.ofNullable(templates.getIfUnique())
                .or(() -> Optional.ofNullable(untyped.getIfUnique()))
                .map(ModulithKafkaFormat::new);
    }

    @SuppressWarnings("unchecked") // Kafka does not check the type of a configured serializer either.
    private static Serializer<Object> valueSerializer(ProducerFactory<Object, Object> producers) {
        Serializer<Object> given = Optional.ofNullable(producers.getValueSerializerSupplier())
                .map(Supplier::get)
                .orElse(null);
        if (given != null) {
            return given;
        }
        Map<String, Object> config = producers.getConfigurationProperties();
        Object setting = config.getOrDefault(ProducerConfig.VALUE_SERIALIZER_CLASS_CONFIG, StringSerializer.class);
        Class<?> type = setting instanceof Class<?> loaded
                ? loaded
                : ClassUtils.resolveClassName(setting.toString().trim(), null);
        Serializer<Object> created = (Serializer<Object>) BeanUtils.instantiateClass(type);
        created.configure(config, false);
        return created;
    }

    /** A payload that is a {@code Message} brings its own headers, which can override the target and the key. */
    ExternalizedRecord convert(String target, @Nullable Object key, Object payload, Map<String, Object> headers) {
        Message<?> message = payload instanceof Message<?> own
                ? own
                : MessageBuilder.withPayload(payload).copyHeaders(headers).build();
        ProducerRecord<?, ?> record = converter.fromMessage(message, target);
        Payload value = payload(serializer.serialize(record.topic(), record.headers(), record.value()));
        Map<String, Object> encoded = new LinkedHashMap<>();
        new TextHeaderMapper().toHeaders(record.headers(), encoded);
        return new ExternalizedRecord(record.topic(), record.key() == null ? key : record.key(), value, encoded);
    }

    private static Payload payload(byte @Nullable [] value) {
        if (value == null) {
            return Payload.NONE;
        }
        return TextHeaderMapper.decode(value) instanceof String text
                ? new Payload.Text(text)
                : new Payload.Bytes(value);
    }
}
