package io.outboxcdc.spring;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.MethodParameter;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.SynthesizingMethodParameter;
import org.springframework.kafka.config.KafkaListenerEndpoint;
import org.springframework.kafka.config.MethodKafkaListenerEndpoint;
import org.springframework.kafka.config.MultiMethodKafkaListenerEndpoint;
import org.springframework.kafka.listener.adapter.ConsumerRecordMetadata;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.Headers;
import org.springframework.messaging.support.MessageHeaderAccessor;
import org.springframework.util.ClassUtils;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The signature of a {@code @KafkaListener} or {@code @KafkaHandler} method. */
record ListenerMethod(Object bean, Method method, boolean isDefault) {

    private static final Pattern LIBRARY_CLASS =
            Pattern.compile("(java|org.apache.kafka|com.fasterxml|tools.jackson|com.google.gson)\\.");

    static List<ListenerMethod> of(KafkaListenerEndpoint endpoint) {
        if (endpoint instanceof MultiMethodKafkaListenerEndpoint<?, ?> multiple) {
            return multiple.getMethods().stream()
                    .map(method ->
                            new ListenerMethod(multiple.getBean(), method, method.equals(multiple.getDefaultMethod())))
                    .toList();
        }
        return endpoint instanceof MethodKafkaListenerEndpoint<?, ?> single
                ? List.of(new ListenerMethod(single.getBean(), single.getMethod(), false))
                : List.of();
    }

    Class<?> beanClass() {
        return AopUtils.getTargetClass(bean);
    }

    /** The type to which the record's value is converted, or {@code NONE}. */
    ResolvableType payload() {
        return parameters()
                .filter(each ->
                        !each.hasParameterAnnotation(Header.class) && !each.hasParameterAnnotation(Headers.class))
                .map(ResolvableType::forMethodParameter)
                .map(type -> type.toClass() == Message.class ? type.getGeneric() : type)
                .filter(type -> Stream.of(
                                ConsumerRecord.class,
                                ConsumerRecordMetadata.class,
                                MessageHeaders.class,
                                MessageHeaderAccessor.class)
                        .noneMatch(metadata -> metadata.isAssignableFrom(type.toClass())))
                .filter(type -> type.toClass() != Object.class)
                .findFirst()
                .orElse(ResolvableType.NONE);
    }

    /** Whether the payload is an {@link AggregateEvent}, or a sealed type that permits one. */
    boolean isTyped() {
        return events().findAny().isPresent();
    }

    Stream<EventDescriptor> events() {
        return payloadClasses().flatMap(type -> EventDescriptor.of(type).stream());
    }

    Stream<Class<?>> payloadClasses() {
        return expand(payload().toClass()).distinct();
    }

    /** One of the payload classes, with the type arguments that the parameter declares for it. */
    Type genericType(Class<?> type) {
        ResolvableType declared = payload();
        return declared.toClass() == type && declared.hasGenerics() ? declared.getType() : type;
    }

    private static Stream<Class<?>> expand(Class<?> type) {
        if (!type.isSealed()) {
            return Stream.of(type);
        }
        Stream<Class<?>> permitted = Stream.of(type.getPermittedSubclasses()).flatMap(ListenerMethod::expand);
        return Modifier.isAbstract(type.getModifiers()) ? permitted : Stream.concat(Stream.of(type), permitted);
    }

    /**
     * The application class as which a method without dispatch would read every event type. Empty if the method asks for every
     * type, by being the default handler or by taking the event type header.
     */
    Optional<Class<?>> assumedClass() {
        if (isDefault || headers().containsKey(EventTypeRouter.HEADER)) {
            return Optional.empty();
        }
        Stream<ResolvableType> recordValues = parameters()
                .filter(each -> each.getParameterType() == ConsumerRecord.class)
                .map(each -> ResolvableType.forMethodParameter(each).getGeneric(1));
        return Stream.concat(Stream.of(payload()), recordValues)
                .flatMap(ListenerMethod::applicationClasses)
                .findFirst();
    }

    /** An abstract class does not count, because the payload itself must select its subclass. */
    private static Stream<Class<?>> applicationClasses(ResolvableType type) {
        Class<?> raw = type.toClass();
        if (type.isArray()) {
            return applicationClasses(type.getComponentType());
        }
        if (raw == Optional.class || Collection.class.isAssignableFrom(raw)) {
            return applicationClasses(type.getGeneric());
        }
        return Modifier.isAbstract(raw.getModifiers())
                        || LIBRARY_CLASS.matcher(raw.getName()).lookingAt()
                ? Stream.empty()
                : Stream.of(raw);
    }

    /** The types of the {@code @Header} parameters, by header name. */
    Map<String, Class<?>> headers() {
        Map<String, Class<?>> types = new HashMap<>();
        parameters().forEach(parameter -> {
            Header header = parameter.getParameterAnnotation(Header.class);
            if (header != null) {
                parameter.initParameterNameDiscovery(new DefaultParameterNameDiscoverer());
                types.put(
                        header.name().isEmpty() ? String.valueOf(parameter.getParameterName()) : header.name(),
                        parameter.nestedIfOptional().getNestedParameterType());
            }
        });
        return types;
    }

    private Stream<MethodParameter> parameters() {
        return IntStream.range(0, method.getParameterCount())
                .mapToObj(index -> new SynthesizingMethodParameter(method, index).withContainingClass(beanClass()));
    }

    @Override
    public String toString() {
        return ClassUtils.getQualifiedMethodName(method);
    }
}
