package io.outboxcdc.spring;

import io.outboxcdc.client.outbox.OutboxEvent;
import io.outboxcdc.client.outbox.Payload;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.modulith.events.EventExternalizationConfiguration;
import org.springframework.modulith.events.RoutingTarget;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Maps the events that Spring Modulith would externalize to outbox events. Loaded only if Modulith's API is present. */
final class ExternalizedEvents {

    private static final Log LOG = LogFactory.getLog(ExternalizedEvents.class);

    /** The base types of Modulith's own externalizers, in its versions 1 and 2. */
    private static final List<String> EXTERNALIZERS =
            List.of("EventExternalizationSupport", "EventExternalizerSupport", "OutboxEventExternalizer");

    private static final boolean KAFKA = ClassUtils.isPresent(
            "org.springframework.kafka.core.KafkaTemplate", ExternalizedEvents.class.getClassLoader());

    private final ConfigurableApplicationContext context;
    private final boolean enabled;
    private final boolean replacesKafka;
    private final EventExternalizationConfiguration configuration;
    private final RoutingExpressions expressions;
    private final SingletonSupplier<ModulithKafkaFormat> kafkaFormat;

    ExternalizedEvents(ConfigurableApplicationContext context) {
        this.context = context;
        this.enabled = isEnabled(context);
        this.replacesKafka = ModulithKafkaSwitch.isOn(context.getEnvironment());
        this.configuration = enabled ? configuration(context) : EventExternalizationConfiguration.disabled();
        this.expressions = new RoutingExpressions(context);
        this.kafkaFormat = SingletonSupplier.of(() -> kafkaFormat(context));
    }

    private static boolean isEnabled(ApplicationContext context) {
        if (!context.getEnvironment()
                .getProperty("spring.modulith.events.externalization.enabled", Boolean.class, true)) {
            return false;
        }
        List<String> others = otherExternalizers(context);
        if (!others.isEmpty()) {
            LOG.warn("@Externalized events bypass the outbox, because Modulith sends them with " + others
                    + ". To use the outbox, set " + ModulithKafkaSwitch.PROPERTY
                    + "=true, and remove Modulith's modules for other brokers." + ModulithKafkaSwitch.MANUAL);
        }
        return others.isEmpty();
    }

    private static ModulithKafkaFormat kafkaFormat(ApplicationContext context) {
        Optional<ModulithKafkaFormat> format = KAFKA ? ModulithKafkaFormat.of(context) : Optional.empty();
        return format.orElseThrow(() -> new IllegalStateException(ModulithKafkaSwitch.PROPERTY
                + " needs one KafkaTemplate bean to format the records. Keep the dependency spring-modulith-events-kafka."
                + ModulithKafkaSwitch.MANUAL));
    }

    private static EventExternalizationConfiguration configuration(ApplicationContext context) {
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

    /** Reports what would otherwise show only with the first event. */
    void checkAtStartup() {
        if (!enabled) {
            return;
        }
        if (replacesKafka) {
            kafkaFormat.obtain();
        }
        List<String> unsafe = new ArrayList<>();
        try {
            boolean annotated = new ExternalizedClassCheck(context).run();
            boolean configured = context.getBeanNamesForType(EventExternalizationConfiguration.class).length > 0;
            if (KAFKA && (annotated || configured)) {
                new PlainListenerCheck(context.getBeanFactory(), replacesKafka, unsafe).run();
            }
        } catch (RuntimeException | LinkageError e) {
            // A class that cannot be inspected must not stop the application.
            LOG.info("The checks of @Externalized events and their listeners are incomplete: " + e);
        }
        Assert.state(unsafe.isEmpty(), () -> String.join("\n", unsafe));
    }

    OutboxEvent toEvent(Object event) {
        RoutingTarget route = configuration.determineTarget(event);
        Object payload = configuration.map(event);
        String target = Objects.toString(evaluate(route.getTarget(), route, event, payload), "");
        String template = Objects.toString(route.getKey(), "");
        Object key = template.isBlank() ? null : evaluate(template, route, event, payload);
        boolean isMessage = ClassUtils.getAllInterfacesAsSet(payload).stream()
                .anyMatch(type -> type.getName().equals("org.springframework.messaging.Message"));
        Assert.isTrue(
                replacesKafka || !isMessage,
                () -> "Cannot publish " + event.getClass().getName()
                        + " as a Message. Map it to its payload, and set headers(...) in the EventExternalizationConfiguration.");
        Map<String, Object> headers = isMessage ? Map.of() : configuration.getHeadersFor(payload);
        ExternalizedRecord record = replacesKafka
                ? kafkaFormat.obtain().convert(target, key, payload, headers)
                : new ExternalizedRecord(target, key, new Payload.Value(payload), headers);
        return record.toEvent(event.getClass());
    }

    /** Modulith evaluates on the mapped event, and only a route with a part that starts with an expression. */
    private @Nullable Object evaluate(String text, RoutingTarget route, Object event, Object payload) {
        if (replacesKafka) {
            return route.hasExpression() ? expressions.evaluate(text, payload, event) : text;
        }
        return expressions.evaluate(text, event, payload);
    }
}
