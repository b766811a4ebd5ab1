package io.outboxcdc.spring;

import io.outboxcdc.client.outbox.OutboxEvent;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.PropertyAccessor;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.Assert;
import org.springframework.util.ConcurrentReferenceHashMap;
import org.springframework.util.StringUtils;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The {@link AggregateEvent} attributes of a class, including inherited ones. */
record EventDescriptor(Class<?> type, String aggregateType, String idProperty, String eventType) {

    private static final Map<Class<?>, Optional<EventDescriptor>> CACHE = new ConcurrentReferenceHashMap<>();

    static Optional<EventDescriptor> of(Class<?> type) {
        return CACHE.computeIfAbsent(type, EventDescriptor::read);
    }

    private static Optional<EventDescriptor> read(Class<?> type) {
        List<AggregateEvent> nearestFirst =
                MergedAnnotations.from(type, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY).stream(
                                AggregateEvent.class)
                        .map(MergedAnnotation::synthesize)
                        .toList();
        if (nearestFirst.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new EventDescriptor(
                type,
                first(nearestFirst, AggregateEvent::aggregateType).orElse(""),
                first(nearestFirst, AggregateEvent::aggregateId).orElse(""),
                first(nearestFirst, AggregateEvent::eventType).orElse(type.getSimpleName())));
    }

    private static Optional<String> first(
            List<AggregateEvent> annotations, Function<AggregateEvent, String> attribute) {
        return annotations.stream().map(attribute).filter(StringUtils::hasText).findFirst();
    }

    OutboxEvent toEvent(Object event) {
        Assert.isTrue(
                !aggregateType.isEmpty() && !idProperty.isEmpty(),
                () -> problem("set aggregateType and aggregateId in its @AggregateEvent."));
        return OutboxEvent.of(aggregateType, aggregateId(event))
                .withEventType(eventType)
                .withPayload(event);
    }

    private String aggregateId(Object event) {
        Object value = event;
        for (String name : idProperty.split("\\.", -1)) {
            PropertyAccessor getters = PropertyAccessorFactory.forBeanPropertyAccess(value);
            PropertyAccessor accessor = getters.isReadableProperty(name) ? getters : new DirectFieldAccessor(value);
            Assert.isTrue(
                    accessor.isReadableProperty(name),
                    () -> problem(
                            "it has no property '" + idProperty + "'. Correct aggregateId in its @AggregateEvent."));
            value = accessor.getPropertyValue(name);
            if (value == null) {
                throw new IllegalArgumentException(
                        problem(idProperty + " is null. Save the entity first if its id is generated."));
            }
        }
        return AggregateIds.text(value, problem(idProperty));
    }

    private String problem(String text) {
        return "Cannot publish " + type.getName() + ": " + text;
    }
}
