package io.outboxcdc.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a class as an event. {@link OutboxPublisher#publish(Object)}, {@code ApplicationEventPublisher} and Spring Data's
 * {@code @DomainEvents} write its instances to the outbox in the current transaction, or throw. An inbox listener method
 * with such a parameter receives only messages of that aggregate type and event type.
 *
 * <p>Attributes that are not set are inherited from interfaces and superclasses. A class that is only consumed needs none,
 * unless its listener reads several topics.
 */
@Documented
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
public @interface AggregateEvent {

    /** The aggregate type, which selects the topic. */
    String aggregateType() default "";

    /** The property or field whose string form is the record key, such as {@code orderId} or {@code orderId.value}. */
    String aggregateId() default "";

    /** The {@code eventType} header; the default is the simple class name. Set it before you rename the class. */
    String eventType() default "";
}
