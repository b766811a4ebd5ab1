package io.outboxcdc.spring;

import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.kafka.support.KafkaHeaders;
import org.springframework.kafka.support.converter.RecordMessageConverter;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.support.GenericMessage;
import org.springframework.util.ClassUtils;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Makes the router's text headers readable with any converter. Spring expects a UUID in {@code id}, and maps others as bytes. */
final class EventHeaders extends MessageHeaders {
    private static final long serialVersionUID = 1L;

    private static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?([eE][-+]?\\d+)?");

    /**
     * Decodes only the headers that {@code @Header} parameters declare. Listeners cast any other header to the type that their
     * converter produces.
     */
    private EventHeaders(MessageHeaders mapped, Map<String, Class<?>> declared) {
        super(null, ID_VALUE_NONE, -1L);
        getRawHeaders().putAll(mapped);
        declared.forEach((name, type) -> {
            boolean numeric = Number.class.isAssignableFrom(ClassUtils.resolvePrimitiveIfNecessary(type));
            // Spring itself converts bytes to a String.
            if (mapped.get(name) instanceof byte[] bytes
                    && type != String.class
                    && ClassUtils.isSimpleValueType(type)
                    && !name.startsWith(KafkaHeaders.PREFIX)
                    && TextHeaderMapper.decode(bytes) instanceof String text
                    && (!numeric || NUMBER.matcher(text).matches())) {
                getRawHeaders().put(name, text);
            }
        });
    }

    /** Wraps the converter in a dynamic proxy, because the signature of {@code toMessage} differs between Spring Kafka 3 and 4. */
    static RecordMessageConverter decorate(RecordMessageConverter converter, List<ListenerMethod> methods) {
        Map<String, Class<?>> declared = new HashMap<>();
        methods.forEach(method -> declared.putAll(method.headers()));
        MethodInterceptor replaceHeaders = call -> {
            Object result = call.proceed();
            if (!(result instanceof Message<?> message)) {
                return result;
            }
            EventOrigins.RECEIVED.set(message.getPayload());
            return new GenericMessage<>(message.getPayload(), new EventHeaders(message.getHeaders(), declared));
        };
        ProxyFactory proxy = new ProxyFactory(RecordMessageConverter.class, replaceHeaders);
        proxy.setTarget(converter);
        return (RecordMessageConverter) proxy.getProxy();
    }

    /** The event id, or null if it is not a UUID. */
    @Override
    public @Nullable UUID getId() {
        return parse(ID, UUID::fromString);
    }

    @Override
    public @Nullable Long getTimestamp() {
        return parse(TIMESTAMP, Long::valueOf);
    }

    private <T> @Nullable T parse(String name, Function<String, T> parser) {
        Object value = get(name) instanceof byte[] bytes ? TextHeaderMapper.decode(bytes) : get(name);
        try {
            return value == null ? null : parser.apply(value.toString());
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}
