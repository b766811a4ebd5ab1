package io.outboxcdc.spring;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.ClassPathScanningCandidateComponentProvider;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.type.filter.AnnotationTypeFilter;
import org.springframework.modulith.events.Externalized;
import org.springframework.util.ClassUtils;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Warns at startup about {@code @Externalized} classes that would fail or serialize business transactions. */
record ExternalizedClassCheck(ApplicationContext context) {
    private static final Log LOG = LogFactory.getLog(ExternalizedClassCheck.class);

    /** A configuration's routes are functions of an event, so they cannot be checked before there is one. */
    private static final String UNLESS_ROUTED =
            " Ignore this if your EventExternalizationConfiguration computes its key.";

    /** Returns whether the application has any such class. */
    boolean run() {
        if (!AutoConfigurationPackages.has(context)) {
            return false;
        }
        var scanner = new ClassPathScanningCandidateComponentProvider(false, context.getEnvironment()) {
            @Override
            protected boolean isCandidateComponent(AnnotatedBeanDefinition definition) {
                return definition.getMetadata().isConcrete();
            }
        };
        scanner.setResourceLoader(context);
        scanner.addIncludeFilter(new AnnotationTypeFilter(Externalized.class, true, true));
        List<String> names = AutoConfigurationPackages.get(context).stream()
                .flatMap(name -> scanner.findCandidateComponents(name).stream())
                .map(definition -> Objects.requireNonNull(definition.getBeanClassName()))
                .distinct()
                .toList();
        names.forEach(name -> check(ClassUtils.resolveClassName(name, context.getClassLoader())));
        return !names.isEmpty();
    }

    private void check(Class<?> type) {
        Externalized annotation = AnnotatedElementUtils.findMergedAnnotation(type, Externalized.class);
        if (annotation == null
                || EventDescriptor.of(type)
                        .filter(own -> !own.aggregateType().isEmpty())
                        .isPresent()) {
            return;
        }
        String[] route = annotation.target().split("::", 2);
        if (route.length < 2 || route[1].isBlank()) {
            LOG.warn("MODULITH_KEY_MISSING: " + type.getName()
                    + " has no routing key, so raising it will throw. Add one, as in" + " @Externalized(\"" + route[0]
                    + "::#{id}\")." + UNLESS_ROUTED);
        } else if (isConstant(route) && locks()) {
            LOG.warn("MODULITH_KEY_CONSTANT: " + type.getName()
                    + " has a constant routing key. Where the starter locks keys,"
                    + " the transactions that raise it run one at a time. Use a key per aggregate, or set outbox.lock=never."
                    + UNLESS_ROUTED + ModulithKafkaSwitch.MANUAL);
        }
    }

    private boolean isConstant(String[] route) {
        boolean evaluated = !ModulithKafkaSwitch.isOn(context.getEnvironment())
                || Stream.of(route).anyMatch(part -> part.trim().startsWith(RoutingExpressions.PREFIX));
        return !evaluated || !route[1].contains(RoutingExpressions.PREFIX);
    }

    private boolean locks() {
        return context.getBeanProvider(OutboxProperties.class).stream()
                .anyMatch(properties -> properties.lock() != OutboxProperties.Lock.NEVER);
    }
}
