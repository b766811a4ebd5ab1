package io.outboxcdc.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.expression.EvaluationContext;
import org.springframework.expression.EvaluationException;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.CompoundExpression;
import org.springframework.expression.spel.ast.Elvis;
import org.springframework.expression.spel.ast.Indexer;
import org.springframework.expression.spel.ast.Literal;
import org.springframework.expression.spel.ast.MethodReference;
import org.springframework.expression.spel.ast.OpPlus;
import org.springframework.expression.spel.ast.PropertyOrFieldReference;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.expression.spel.support.ReflectiveMethodResolver;
import org.springframework.expression.spel.support.ReflectivePropertyAccessor;
import org.springframework.expression.spel.support.SimpleEvaluationContext;
import org.springframework.util.ReflectionUtils;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Evaluates untrusted SpEL, which may only read and concatenate properties. Spring's read-only context is not enough: it takes
 * any method without parameters for a property, as in {@code file.delete}.
 */
final class PropertyExpression {
    /** Bounds the recursion of the parser. */
    private static final int MAX_LENGTH = 256;

    private static final Pattern GETTER = Pattern.compile("(get|is)\\p{Lu}.*");
    private static final List<Class<?>> ALLOWED = List.of(
            CompoundExpression.class,
            PropertyOrFieldReference.class,
            MethodReference.class,
            VariableReference.class,
            Indexer.class,
            Literal.class,
            OpPlus.class,
            Elvis.class);

    private final EvaluationContext context = SimpleEvaluationContext.forPropertyAccessors(new Getters())
            .withMethodResolvers(new GetterCalls())
            .build();

    /** Throws an {@code ExpressionException}, which can quote the text, if it does anything else. */
    @Nullable
    Object read(String text, Object root) {
        if (text.isBlank() || text.length() > MAX_LENGTH) {
            throw new EvaluationException("The expression is empty or too long.");
        }
        SpelExpression expression = new SpelExpressionParser().parseRaw(text);
        requireAllowed(expression.getAST());
        return expression.getValue(context, root);
    }

    private static void requireAllowed(SpelNode node) {
        if (ALLOWED.stream().noneMatch(type -> type.isInstance(node))) {
            throw new EvaluationException("The expression does more than read properties.");
        }
        for (int i = 0; i < node.getChildCount(); i++) {
            requireAllowed(node.getChild(i));
        }
    }

    /** The JDK's getters are excluded, because they include {@code getClass} and {@code getAndIncrement}. */
    private static boolean isGetter(Method method) {
        Class<?> owner = method.getDeclaringClass();
        return method.getParameterCount() == 0
                && method.getReturnType() != void.class
                && !Modifier.isStatic(method.getModifiers())
                && (owner == Enum.class || !owner.getName().matches("(javax?|jdk|sun)\\..*"))
                && (GETTER.matcher(method.getName()).matches()
                        || ReflectionUtils.findField(owner, method.getName(), method.getReturnType()) != null);
    }

    private static final class Getters extends ReflectivePropertyAccessor {
        @Override
        protected boolean isCandidateForProperty(Method method, Class<?> target) {
            return isGetter(method);
        }
    }

    private static final class GetterCalls extends ReflectiveMethodResolver {
        @Override
        protected boolean isCandidateForInvocation(Method method, Class<?> target) {
            return isGetter(method) || ReflectionUtils.isToStringMethod(method);
        }
    }
}
