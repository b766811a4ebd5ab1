package io.outboxcdc.spring;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.kafka.annotation.RetryableTopic;
import org.springframework.kafka.config.KafkaListenerEndpoint;
import org.springframework.kafka.config.MethodKafkaListenerEndpoint;
import org.springframework.kafka.support.Acknowledgment;
import org.springframework.messaging.Message;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.util.Assert;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Rejects, at startup, listeners whose effect could not share a transaction with the claim or be retried from the table. */
record ListenerRules(TransactionRules transactions, boolean batchByDefault, Map<String, Pattern> topics) {

    static final Map<String, String> REQUIRED = Map.of(
            ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed", ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, "false");

    static final String NO_BATCH = "remove batch, because each message has its own transaction";

    private static final Log LOG = LogFactory.getLog(ListenerRules.class);

    void check(KafkaListenerEndpoint endpoint, Map<String, Object> config) {
        if (endpoint.getMainListenerId() != null) {
            // Spring has derived this endpoint for a retry or dead-letter topic. Its other problems would only mislead.
            refuse(endpoint, Set.of(ContainerRules.NO_RETRY_TOPICS));
        }
        List<ListenerMethod> methods = ListenerMethod.of(endpoint);
        Set<String> problems = new LinkedHashSet<>();
        Set<String> warnings = new LinkedHashSet<>();
        checkEndpoint(endpoint, config, problems);
        if (methods.stream().anyMatch(ListenerMethod::isTyped)) {
            checkEventTypes(methods, problems);
            EventTopics.of(endpoint, topics).check(methods, problems);
        } else if (methods.size() == 1) {
            methods.get(0)
                    .assumedClass()
                    .ifPresent(
                            type -> problems.add(
                                    "annotate " + type.getName() + " with @AggregateEvent and take it"
                                            + " directly, or every event type would be read as that class. To receive every type, add the"
                                            + " parameter @Header(\"eventType\") String, with required = false if records can lack it"));
        } else if (methods.stream().anyMatch(ListenerMethod::isDefault)) {
            problems.add("remove isDefault or annotate the payloads with @AggregateEvent, because Spring picks a"
                    + " @KafkaHandler before it converts JSON, and the default one would consume every message");
        }
        for (ListenerMethod method : methods) {
            checkMethod(method.method(), problems);
            checkBatch(method.payload(), batchByDefault && endpoint.getBatchListener() == null, problems);
            transactions.check(method, problems, warnings);
        }
        refuse(endpoint, problems);
        if (!warnings.isEmpty()) {
            LOG.warn(
                    "Check @Transactional on the inbox listener " + methods + ": " + String.join("; ", warnings) + ".");
        }
    }

    static void refuse(KafkaListenerEndpoint endpoint, Set<String> problems) {
        Assert.state(
                problems.isEmpty(),
                () -> "The listener " + ListenerMethod.of(endpoint) + " cannot use the inbox: "
                        + String.join("; ", problems) + ".");
    }

    static void checkConsumer(Map<String, Object> config, Set<String> problems) {
        if (Objects.toString(config.get(ConsumerConfig.GROUP_ID_CONFIG), "").isBlank()) {
            problems.add("set groupId, which names the consumer in the inbox");
        }
        REQUIRED.forEach((name, value) -> {
            if (!value.equalsIgnoreCase(String.valueOf(config.get(name)).trim())) {
                problems.add("remove the property " + name + ", which must be " + value);
            }
        });
    }

    private static void checkEndpoint(
            KafkaListenerEndpoint endpoint, Map<String, Object> config, Set<String> problems) {
        checkConsumer(config, problems);
        if (Boolean.TRUE.equals(endpoint.getBatchListener())) {
            problems.add(NO_BATCH);
        }
        // Spring has no getter for the endpoint's error handler.
        if (endpoint instanceof MethodKafkaListenerEndpoint
                && new DirectFieldAccessor(endpoint).getPropertyValue("errorHandler") != null) {
            problems.add(
                    "remove errorHandler, which would commit the claim and the partial effect of a failed message");
        }
    }

    private static void checkEventTypes(List<ListenerMethod> methods, Set<String> problems) {
        for (ListenerMethod method : methods) {
            if (method.isDefault()) {
                if (method.isTyped()) {
                    problems.add(
                            "remove isDefault from " + method + ", which would read every other event type as its own");
                }
                continue;
            }
            method.payloadClasses().forEach(type -> {
                if (EventDescriptor.of(type).isEmpty()) {
                    problems.add("annotate " + type.getName() + " with @AggregateEvent, or set isDefault on " + method);
                } else if (Modifier.isAbstract(type.getModifiers())) {
                    problems.add("make " + type.getName()
                            + " sealed or handle its subclasses, so that their event types are known");
                }
            });
        }
    }

    private static void checkBatch(ResolvableType payload, boolean batch, Set<String> problems) {
        Class<?> element = payload.asCollection().getGeneric().toClass();
        if (payload.toClass() == ConsumerRecords.class || element == ConsumerRecord.class || element == Message.class) {
            problems.add("take one message instead of a batch, because each has its own transaction");
        } else if (batch && Collection.class.isAssignableFrom(payload.toClass())) {
            problems.add("take one message, because spring.kafka.listener.type=batch does not apply,"
                    + " or set batch = \"false\" if each payload is a JSON array");
        }
    }

    private static void checkMethod(Method method, Set<String> problems) {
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
            problems.add(ContainerRules.NO_RETRY_TOPICS);
        }
        annotation(method, Transactional.class)
                .map(Transactional::propagation)
                .filter(Set.of(Propagation.REQUIRES_NEW, Propagation.NOT_SUPPORTED, Propagation.NEVER)::contains)
                .ifPresent(propagation -> problems.add(TransactionRules.leavesTheClaim(propagation.name())));
    }

    private static <A extends Annotation> Optional<A> annotation(Method method, Class<A> type) {
        return Optional.ofNullable(AnnotatedElementUtils.findMergedAnnotation(method, type))
                .or(() -> Optional.ofNullable(
                        AnnotatedElementUtils.findMergedAnnotation(method.getDeclaringClass(), type)));
    }
}
