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
import java.lang.reflect.Method;

/** Warns about a listener of typed events that names no container factory. Spring's default one skips a message that fails. */
final class MissingInboxCheck implements BeanPostProcessor {

    private static final Log LOG = LogFactory.getLog(MissingInboxCheck.class);

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        Class<?> type = AopUtils.getTargetClass(bean);
        for (Method method : ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS)) {
            AnnotatedElement annotated =
                    AnnotatedElementUtils.hasAnnotation(method, KafkaHandler.class) ? type : method;
            ListenerMethod listener = new ListenerMethod(bean, method, false);
            if (usesDefaultFactory(annotated) && listener.isTyped()) {
                LOG.warn(
                        listener
                                + " takes an @AggregateEvent without the inbox, so event types are not dispatched and failed"
                                + " messages are skipped. Add containerFactory = \"inboxContainerFactory\" to its @KafkaListener.");
            }
        }
        return bean;
    }

    private static boolean usesDefaultFactory(AnnotatedElement element) {
        return AnnotatedElementUtils.findMergedRepeatableAnnotations(element, KafkaListener.class).stream()
                .anyMatch(listener -> listener.containerFactory().isEmpty());
    }
}
