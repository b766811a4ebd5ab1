package io.outboxcdc.spring;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.kafka.annotation.KafkaHandler;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.util.ReflectionUtils;

import java.lang.reflect.AnnotatedElement;
import java.util.stream.Stream;

/** Warns about a listener of typed events that names no container factory. Spring's default one skips a message that fails. */
final class MissingInboxCheck implements BeanPostProcessor {

    private static final Log LOG = LogFactory.getLog(MissingInboxCheck.class);

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        onDefaultFactory(bean)
                .filter(ListenerMethod::isTyped)
                .forEach(
                        listener -> LOG.warn(
                                listener
                                        + " takes an @AggregateEvent without the inbox, so event types are not dispatched and failed"
                                        + " messages are skipped. Add containerFactory = \"inboxContainerFactory\" to its @KafkaListener."));
        return bean;
    }

    /** The bean's listener methods that name no container factory. */
    static Stream<ListenerMethod> onDefaultFactory(Object bean) {
        return Stream.of(ReflectionUtils.getUniqueDeclaredMethods(
                        AopUtils.getTargetClass(bean), ReflectionUtils.USER_DECLARED_METHODS))
                .map(method -> new ListenerMethod(bean, method, false))
                .filter(listener -> annotations(listener)
                        .anyMatch(annotation -> annotation.containerFactory().isEmpty()));
    }

    static Stream<KafkaListener> annotations(ListenerMethod listener) {
        AnnotatedElement annotated = AnnotatedElementUtils.hasAnnotation(listener.method(), KafkaHandler.class)
                ? listener.beanClass()
                : listener.method();
        return AnnotatedElementUtils.findMergedRepeatableAnnotations(annotated, KafkaListener.class).stream();
    }
}
