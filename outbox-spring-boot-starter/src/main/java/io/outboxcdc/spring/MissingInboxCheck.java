package io.outboxcdc.spring;

import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.kafka.annotation.KafkaHandler;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.util.Assert;
import org.springframework.util.ReflectionUtils;

import java.lang.reflect.AnnotatedElement;
import java.util.List;
import java.util.stream.Stream;

/** Refuses a listener of typed events that names no container factory. Spring's default one skips a message that fails. */
final class MissingInboxCheck implements BeanPostProcessor {

    static final String OPT_OUT =
            " To accept that instead, name Spring's factory: containerFactory = \"kafkaListenerContainerFactory\".";

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        List<ListenerMethod> typed =
                onDefaultFactory(bean).filter(ListenerMethod::isTyped).toList();
        Assert.state(
                typed.isEmpty(),
                () -> "The listener " + typed + " takes an @AggregateEvent without the inbox, so it would receive every"
                        + " event type and skip failed messages. Add containerFactory = \"inboxContainerFactory\" to its"
                        + " @KafkaListener." + OPT_OUT);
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
