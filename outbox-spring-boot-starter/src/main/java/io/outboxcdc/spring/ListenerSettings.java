package io.outboxcdc.spring;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.kafka.config.ContainerCustomizer;
import org.springframework.kafka.listener.AfterRollbackProcessor;
import org.springframework.kafka.listener.BatchInterceptor;
import org.springframework.kafka.listener.CommonErrorHandler;
import org.springframework.kafka.listener.ConsumerAwareRebalanceListener;
import org.springframework.kafka.transaction.KafkaAwareTransactionManager;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** Applies the application's listener configuration to the inbox's factory, and reports what does not apply. */
record ListenerSettings(Binder binder, ListableBeanFactory beans) {

    private static final Log LOG = LogFactory.getLog(ListenerSettings.class);
    private static final String PREFIX = "spring.kafka.listener";
    private static final Set<String> KNOWN = Set.of("autostartup", "concurrency", "authexceptionretryinterval", "type");
    private static final List<Class<?>> UNUSED_BEANS = List.of(
            CommonErrorHandler.class,
            AfterRollbackProcessor.class,
            ContainerCustomizer.class,
            ConsumerAwareRebalanceListener.class,
            BatchInterceptor.class,
            KafkaAwareTransactionManager.class);

    boolean batchByDefault() {
        return "batch"
                .equalsIgnoreCase(binder.bind(PREFIX + ".type", String.class)
                        .map(String::strip)
                        .orElse(""));
    }

    /** Ignores the case of an aggregate type, which an environment variable cannot keep. */
    Map<String, Pattern> topicsByAggregateType() {
        Map<String, Pattern> topics = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        binder.bind(EventTopics.PROPERTY, Bindable.mapOf(String.class, String.class))
                .ifBound(values -> values.forEach((type, regex) -> topics.put(type, pattern(type, regex))));
        return topics;
    }

    private static Pattern pattern(String type, String regex) {
        try {
            return Pattern.compile(regex.strip());
        } catch (PatternSyntaxException e) {
            throw new IllegalStateException(
                    EventTopics.PROPERTY + "." + type + " must be a topic name or a regular expression.", e);
        }
    }

    void applyTo(InboxContainerFactory factory) {
        binder.bind(PREFIX + ".auto-startup", Boolean.class).ifBound(factory::setAutoStartup);
        binder.bind(PREFIX + ".concurrency", Integer.class).ifBound(factory::setConcurrency);
        binder.bind(PREFIX + ".auth-exception-retry-interval", Duration.class)
                .ifBound(factory.getContainerProperties()::setAuthExceptionRetryInterval);

        Set<String> ignored = new TreeSet<>();
        binder.bind(PREFIX, Bindable.mapOf(String.class, String.class))
                .ifBound(values -> values.keySet().stream()
                        .filter(name ->
                                !KNOWN.contains(name.replaceAll("[-._]", "").toLowerCase(Locale.ROOT)))
                        .forEach(name -> ignored.add(PREFIX + "." + name)));
        UNUSED_BEANS.forEach(type -> ignored.addAll(List.of(beans.getBeanNamesForType(type))));
        if (!ignored.isEmpty()) {
            LOG.warn("These properties and beans do not apply to inbox listeners: " + ignored + ".");
        }
    }

    /** Selects a bean as Boot does for its own factory, and warns if there are candidates but none qualifies. */
    <T> Optional<T> unique(ObjectProvider<T> provider, Class<?> type) {
        T bean = provider.getIfUnique();
        List<String> names = List.of(beans.getBeanNamesForType(type));
        if (bean == null && !names.isEmpty()) {
            LOG.warn("The beans " + names
                    + " do not apply to inbox listeners by default. That needs a single or @Primary "
                    + type.getSimpleName() + (type.getTypeParameters().length == 0 ? "." : "<Object, Object>."));
        }
        return Optional.ofNullable(bean);
    }
}
