package io.outboxcdc.spring;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.expression.BeanFactoryResolver;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.expression.EvaluationException;
import org.springframework.expression.Expression;
import org.springframework.expression.ExpressionException;
import org.springframework.expression.ParserContext;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.expression.spel.support.StandardEvaluationContext;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Evaluates Modulith's routing targets and keys. Modulith returns an annotation's template and a value that was computed from
 * event data as the same kind of string, so only text that stands in an annotation of the event's class is trusted.
 */
final class RoutingExpressions {
    static final String PREFIX = "#{";

    private static final Log LOG = LogFactory.getLog(RoutingExpressions.class);

    private final StandardEvaluationContext trusted = new StandardEvaluationContext();
    private final PropertyExpression untrusted = new PropertyExpression();
    private final Map<Class<?>, Set<String>> declared = new ConcurrentHashMap<>();
    private final Map<String, Expression> parsed = new ConcurrentHashMap<>();
    private final Set<Class<?>> warned = ConcurrentHashMap.newKeySet();

    RoutingExpressions(BeanFactory beans) {
        trusted.setBeanResolver(new BeanFactoryResolver(beans));
    }

    /** Evaluates the text on {@code root}, or on {@code fallback} if that fails. One is the event, and the other its mapped form. */
    @Nullable
    Object evaluate(String text, Object root, Object fallback) {
        if (!text.contains(PREFIX)) {
            return text;
        }
        if (declares(root, text) || declares(fallback, text)) {
            Expression expression = parsed.computeIfAbsent(
                    text,
                    template ->
                            new SpelExpressionParser().parseExpression(template, ParserContext.TEMPLATE_EXPRESSION));
            return onEither(root, fallback, each -> expression.getValue(trusted, each));
        }
        if (text.startsWith(PREFIX) && text.indexOf('}') == text.length() - 1) {
            return readProperties(text.substring(PREFIX.length(), text.length() - 1), root, fallback);
        }
        if (warned.add(root.getClass())) {
            LOG.warn(
                    "MODULITH_ROUTE_IS_TEXT: a computed routing key or target of "
                            + root.getClass().getName()
                            + " contains #{, and is used as text. If it is meant as a template, move it to @Externalized or compute it in Java.");
        }
        return text;
    }

    private @Nullable Object readProperties(String expression, Object root, Object fallback) {
        try {
            return onEither(root, fallback, each -> untrusted.read(expression, each));
        } catch (ExpressionException | IllegalStateException e) {
            // As text, a developer's expression would give all events one key. The cause is omitted because it quotes
            // event data.
            throw new IllegalArgumentException(
                    "Cannot publish " + root.getClass().getName()
                            + ": its computed routing key or target has the form #{...}, which may only read the event's properties."
                            + " Move the expression to @Externalized. If it is data, name its property there, as in \"user::#{name}\".");
        }
    }

    private static @Nullable Object onEither(
            Object root, Object fallback, Function<Object, @Nullable Object> expression) {
        try {
            return expression.apply(root);
        } catch (EvaluationException e) {
            if (root.getClass() == fallback.getClass()) {
                throw e;
            }
            return expression.apply(fallback);
        }
    }

    private boolean declares(Object event, String text) {
        return declared.computeIfAbsent(event.getClass(), RoutingExpressions::templates)
                .contains(text);
    }

    /** Reads every annotation, because jMolecules and {@code selectAndRoute} bring their own. */
    private static Set<String> templates(Class<?> type) {
        return MergedAnnotations.from(type, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY).stream()
                .flatMap(annotation -> annotation.asMap().values().stream())
                .filter(String.class::isInstance)
                .flatMap(route -> Stream.of(route.toString().split("::", 2)))
                .map(String::trim)
                .collect(Collectors.toSet());
    }
}
