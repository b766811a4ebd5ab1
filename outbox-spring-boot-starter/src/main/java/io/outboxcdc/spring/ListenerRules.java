package io.outboxcdc.spring;

import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.kafka.annotation.RetryableTopic;
import org.springframework.kafka.config.KafkaListenerEndpoint;
import org.springframework.kafka.config.MethodKafkaListenerEndpoint;
import org.springframework.kafka.config.MultiMethodKafkaListenerEndpoint;
import org.springframework.kafka.support.Acknowledgment;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Rejects, at startup, listeners whose effect could not share a transaction with the claim or be retried from the table. */
final class ListenerRules {

    static final Map<String, String> REQUIRED = Map.of(
            ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed", ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, "false");

    private ListenerRules() {}

    static void check(KafkaListenerEndpoint endpoint, Map<String, Object> config) {
        List<String> problems = new ArrayList<>();
        if (Objects.toString(config.get(ConsumerConfig.GROUP_ID_CONFIG), "").isBlank()) {
            problems.add("set groupId, which names the consumer in the inbox");
        }
        if (Boolean.TRUE.equals(endpoint.getBatchListener())) {
            problems.add("remove batch, because each message has its own transaction");
        }
        REQUIRED.forEach((name, value) -> {
            if (!value.equalsIgnoreCase(String.valueOf(config.get(name)).trim())) {
                problems.add("remove the property " + name + ", which must be " + value);
            }
        });
        // Spring has no getter for it.
        if (endpoint instanceof MethodKafkaListenerEndpoint
                && new DirectFieldAccessor(endpoint).getPropertyValue("errorHandler") != null) {
            problems.add(
                    "remove errorHandler, which would commit the claim and the partial effect of a failed message");
        }
        if (endpoint instanceof MultiMethodKafkaListenerEndpoint<?, ?> multiple
                && multiple.getDefaultMethod() != null
                && multiple.getMethods().size() > 1) {
            problems.add("remove isDefault, because Spring picks a @KafkaHandler before it converts JSON,"
                    + " and the default one would consume every message");
        }
        List<Method> methods = methods(endpoint);
        methods.forEach(method -> checkMethod(method, problems));
        Assert.state(
                problems.isEmpty(),
                () -> "The listener "
                        + methods.stream()
                                .map(ClassUtils::getQualifiedMethodName)
                                .toList() + " cannot use the inbox: " + String.join("; ", problems) + ".");
    }

    private static void checkMethod(Method method, List<String> problems) {
        if (method.getReturnType() != void.class) {
            problems.add("return void, and publish replies through the outbox");
        }
        for (Class<?> parameter : method.getParameterTypes()) {
            if (parameter == Acknowledgment.class || parameter == Consumer.class) {
                problems.add("remove the " + parameter.getSimpleName()
                        + " parameter, because retries run without a Kafka consumer");
            }
        }
        if (annotation(method, Async.class).isPresent()) {
            problems.add("remove @Async, because the effect must run in the transaction of the claim");
        }
        if (annotation(method, RetryableTopic.class).isPresent()) {
            problems.add("remove @RetryableTopic and use outbox.inbox.retry.*");
        }
        annotation(method, Transactional.class)
                .map(Transactional::propagation)
                .filter(Set.of(Propagation.REQUIRES_NEW, Propagation.NOT_SUPPORTED, Propagation.NEVER)::contains)
                .ifPresent(propagation -> problems.add(
                        "remove propagation " + propagation + ", which leaves the transaction of the claim"));
    }

    private static <A extends Annotation> Optional<A> annotation(Method method, Class<A> type) {
        return Optional.ofNullable(AnnotatedElementUtils.findMergedAnnotation(method, type))
                .or(() -> Optional.ofNullable(
                        AnnotatedElementUtils.findMergedAnnotation(method.getDeclaringClass(), type)));
    }

    private static List<Method> methods(KafkaListenerEndpoint endpoint) {
        if (endpoint instanceof MultiMethodKafkaListenerEndpoint<?, ?> multiple) {
            return multiple.getMethods();
        }
        return endpoint instanceof MethodKafkaListenerEndpoint<?, ?> single ? List.of(single.getMethod()) : List.of();
    }
}
