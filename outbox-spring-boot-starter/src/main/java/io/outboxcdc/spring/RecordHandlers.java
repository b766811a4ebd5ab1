package io.outboxcdc.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.kafka.config.KafkaListenerEndpoint;
import org.springframework.kafka.listener.AcknowledgingConsumerAwareMessageListener;
import org.springframework.kafka.listener.RecordInterceptor;
import org.springframework.kafka.listener.adapter.FilteringMessageListenerAdapter;
import org.springframework.kafka.listener.adapter.HandlerAdapter;
import org.springframework.kafka.listener.adapter.MessagingMessageListenerAdapter;
import org.springframework.kafka.listener.adapter.RecordFilterStrategy;
import org.springframework.kafka.listener.adapter.RecordMessagingMessageListenerAdapter;
import org.springframework.kafka.support.converter.RecordMessageConverter;
import org.springframework.messaging.handler.annotation.support.MessageHandlerMethodFactory;

import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Builds the steps that every attempt takes: interceptor, filter, dispatch on the event type, conversion and method. */
record RecordHandlers(
        RecordMessageConverter converter,
        Supplier<Optional<RecordInterceptor<Object, Object>>> interceptor,
        Supplier<Optional<RecordFilterStrategy<Object, Object>>> filter,
        OutboxProperties.Unhandled unhandled,
        Map<String, Pattern> topics) {

    /** {@code listener} is the adapter that Spring created for the endpoint. */
    @SuppressWarnings("unchecked") // Every record listener that an endpoint creates has these types.
    RecordHandler create(KafkaListenerEndpoint endpoint, Object listener, String group, RecordDecoder decoder) {
        Object adapter = listener;
        RecordFilterStrategy<Object, Object> strategy = filter.get().orElse(null);
        if (listener instanceof FilteringMessageListenerAdapter<?, ?> filtering) {
            // As in Spring, the listener's own filter replaces the bean.
            strategy = (RecordFilterStrategy<Object, Object>) field(filtering, "recordFilterStrategy");
            adapter = filtering.getDelegate();
        }
        List<ListenerMethod> methods = ListenerMethod.of(endpoint);
        RecordMessageConverter configured = adapter instanceof MessagingMessageListenerAdapter
                ? (RecordMessageConverter) field(adapter, "messageConverter")
                : converter;
        boolean isTyped = methods.stream().anyMatch(ListenerMethod::isTyped);
        if (isTyped && decoder.leavesValuesRaw() && configured instanceof PayloadConverter own && own.lacksMapper()) {
            ListenerRules.refuse(
                    endpoint,
                    Set.of("add spring-boot-starter-json or define a PayloadMapper bean, to read its payloads"));
        }
        RecordHandler handler = isTyped
                ? typed(endpoint, methods, configured)
                : calling((AcknowledgingConsumerAwareMessageListener<Object, Object>) adapter, methods, configured);
        RecordHandler filtered = strategy == null ? handler : filtering(strategy, handler);
        return interceptor
                .get()
                .<RecordHandler>map(bean -> new InterceptingHandler(bean, filtered, group))
                .orElse(filtered);
    }

    private static RecordHandler filtering(RecordFilterStrategy<Object, Object> strategy, RecordHandler handler) {
        return record -> strategy.filter(record) ? RecordHandler.Outcome.FILTERED : handler.handle(record);
    }

    private RecordHandler typed(
            KafkaListenerEndpoint endpoint, List<ListenerMethod> methods, RecordMessageConverter converter) {
        List<EventTypeRouter.Route> routes = new ArrayList<>();
        RecordHandler fallback = null;
        for (ListenerMethod method : methods) {
            if (method.isDefault()) {
                fallback = calling(adapter(endpoint, method, null), List.of(method), converter);
            } else {
                for (EventDescriptor event : method.events().toList()) {
                    var adapter = adapter(endpoint, method, method.genericType(event.type()));
                    routes.add(new EventTypeRouter.Route(event, calling(adapter, List.of(method), converter)));
                }
            }
        }
        return new EventTypeRouter(
                methods.get(0).beanClass().getName(), routes, EventTopics.of(endpoint, topics), fallback, unhandled);
    }

    /** Calls one method with the application's argument resolvers and validator. */
    private static RecordMessagingMessageListenerAdapter<Object, Object> adapter(
            KafkaListenerEndpoint endpoint, ListenerMethod method, @Nullable Type payload) {
        var adapter = new RecordMessagingMessageListenerAdapter<Object, Object>(method.bean(), method.method()) {
            @Override
            protected Type getType() {
                return payload == null ? super.getType() : payload;
            }
        };
        var factory = (MessageHandlerMethodFactory) field(endpoint, "messageHandlerMethodFactory");
        adapter.setHandlerMethod(
                new HandlerAdapter(factory.createInvocableHandlerMethod(method.bean(), method.method())));
        return adapter;
    }

    private static RecordHandler calling(
            AcknowledgingConsumerAwareMessageListener<Object, Object> adapter,
            List<ListenerMethod> methods,
            RecordMessageConverter converter) {
        HiddenObservations.installOn(adapter);
        if (adapter instanceof MessagingMessageListenerAdapter<?, ?> messaging) {
            messaging.setMessageConverter(EventHeaders.decorate(converter, methods));
        }
        return record -> {
            try {
                adapter.onMessage(record, null, null);
            } finally {
                EventOrigins.RECEIVED.remove();
            }
            return RecordHandler.Outcome.HANDLED;
        };
    }

    /** Reads a field by reflection, because Spring's getters are protected. */
    private static Object field(Object owner, String name) {
        return Objects.requireNonNull(new DirectFieldAccessor(owner).getPropertyValue(name), name);
    }
}
