package io.outboxcdc.spring;

import io.outboxcdc.client.outbox.OutboxEvent;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.context.ApplicationContext;
import org.springframework.context.expression.BeanFactoryResolver;
import org.springframework.expression.Expression;
import org.springframework.expression.ParserContext;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.expression.spel.support.StandardEvaluationContext;
import org.springframework.modulith.events.EventExternalizationConfiguration;
import org.springframework.modulith.events.RoutingTarget;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;
import org.springframework.util.ConcurrentLruCache;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Maps the events that Spring Modulith would externalize to outbox events. Loaded only if Modulith's API is present. */
final class ExternalizedEvents {

    private static final Log LOG = LogFactory.getLog(ExternalizedEvents.class);

    /** The base types of Modulith's own externalizers, in its versions 1 and 2. */
    private static final List<String> EXTERNALIZERS =
            List.of("EventExternalizationSupport", "EventExternalizerSupport", "OutboxEventExternalizer");

    private final EventExternalizationConfiguration configuration;
    private final StandardEvaluationContext evaluation = new StandardEvaluationContext();
    private final ConcurrentLruCache<String, Expression> expressions = new ConcurrentLruCache<>(
            256, text -> new SpelExpressionParser().parseExpression(text, ParserContext.TEMPLATE_EXPRESSION));

    ExternalizedEvents(ApplicationContext context) {
        this.configuration = configuration(context);
        evaluation.setBeanResolver(new BeanFactoryResolver(context));
    }

    private static EventExternalizationConfiguration configuration(ApplicationContext context) {
        if (!context.getEnvironment()
                .getProperty("spring.modulith.events.externalization.enabled", Boolean.class, true)) {
            return EventExternalizationConfiguration.disabled();
        }
        List<String> others = otherExternalizers(context);
        if (!others.isEmpty()) {
            LOG.warn("@Externalized events bypass the outbox, because Modulith sends them with " + others
                    + ". To use the outbox, remove Modulith's broker module, such as spring-modulith-events-kafka.");
            return EventExternalizationConfiguration.disabled();
        }
        return context.getBeanProvider(EventExternalizationConfiguration.class)
                .getIfAvailable(() -> EventExternalizationConfiguration.defaults(
                                AutoConfigurationPackages.has(context)
                                        ? AutoConfigurationPackages.get(context)
                                        : List.of(""))
                        .build());
    }

    private static List<String> otherExternalizers(ApplicationContext context) {
        ClassLoader loader = ExternalizedEvents.class.getClassLoader();
        return EXTERNALIZERS.stream()
                .map(name -> "org.springframework.modulith.events.support." + name)
                .filter(name -> ClassUtils.isPresent(name, loader))
                .flatMap(name ->
                        Stream.of(context.getBeanNamesForType(ClassUtils.resolveClassName(name, loader), true, false)))
                .distinct()
                .toList();
    }

    /** A configuration that selects everything must not export Spring's own lifecycle events. */
    boolean selects(Object event) {
        return !event.getClass().getName().startsWith("org.springframework.") && configuration.supports(event);
    }

    /** The routing target becomes the aggregate type, and the routing key the aggregate id. */
    OutboxEvent toEvent(Object event) {
        String subject = "Cannot publish " + event.getClass().getName() + ": its routing key";
        RoutingTarget target = configuration.determineTarget(event);
        String template = Objects.toString(target.getKey(), "");
        Object key = template.isBlank() ? null : evaluate(template, event);
        if (key == null) {
            throw new IllegalArgumentException(subject + " is missing or null, but the outbox orders events by key."
                    + " Add one, as in @Externalized(\"order::#{orderId}\").");
        }
        Object payload = configuration.map(event);
        Map<String, Object> headers = configuration.getHeadersFor(payload);
        Assert.isTrue(
                ClassUtils.getAllInterfacesAsSet(payload).stream()
                        .noneMatch(type -> type.getName().equals("org.springframework.messaging.Message")),
                () -> "Cannot publish " + event.getClass().getName()
                        + " as a Message. Map it to its payload, and set headers(...) in the EventExternalizationConfiguration.");
        OutboxEvent result = OutboxEvent.of(
                        Objects.toString(evaluate(target.getTarget(), event), ""), AggregateIds.text(key, subject))
                .withEventType(EventDescriptor.of(event.getClass())
                        .map(EventDescriptor::eventType)
                        .orElse(event.getClass().getSimpleName()))
                .withPayload(payload);
        for (Map.Entry<String, Object> header : headers.entrySet()) {
            result = result.withHeader(header.getKey(), header.getValue());
        }
        return result;
    }

    private @Nullable Object evaluate(String template, Object event) {
        return template.contains("#{") ? expressions.get(template).getValue(evaluation, event) : template;
    }
}
