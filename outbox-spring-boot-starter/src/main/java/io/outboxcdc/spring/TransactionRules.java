package io.outboxcdc.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanNotOfRequiredTypeException;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.annotation.TransactionManagementConfigurer;
import org.springframework.transaction.interceptor.NoRollbackRuleAttribute;
import org.springframework.transaction.interceptor.RuleBasedTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttribute;

import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Compares a listener's {@code @Transactional}, Spring's or Jakarta's, with the transaction of the claim. */
record TransactionRules(ListableBeanFactory beans, PlatformTransactionManager inboxManager) {

    private static final Map<Integer, String> SUSPENDING = Map.of(
            TransactionDefinition.PROPAGATION_REQUIRES_NEW, "REQUIRES_NEW",
            TransactionDefinition.PROPAGATION_NOT_SUPPORTED, "NOT_SUPPORTED",
            TransactionDefinition.PROPAGATION_NEVER, "NEVER");

    /** Adds settings with which an effect can be applied twice to {@code unsafe}, and those without effect to {@code ignored}. */
    @SuppressWarnings("ReferenceEquality") // It must be the same bean.
    void check(ListenerMethod method, Collection<String> unsafe, Collection<String> ignored) {
        TransactionAttribute attribute = new AnnotationTransactionAttributeSource(false)
                .getTransactionAttribute(method.method(), method.beanClass());
        if (attribute == null) {
            return;
        }
        String propagation = SUSPENDING.get(attribute.getPropagationBehavior());
        if (propagation != null) {
            unsafe.add(leavesTheClaim(propagation));
            return;
        }
        String qualifier = Objects.toString(attribute.getQualifier(), "");
        if (manager(qualifier, method) != inboxManager) {
            unsafe.add("remove @Transactional or set outbox.inbox.transaction-manager, because "
                    + (qualifier.isEmpty() ? "its default transaction manager" : "'" + qualifier + "'")
                    + " commits apart from the claim, so effects can be applied twice");
            return;
        }
        if (attribute.getIsolationLevel() != TransactionDefinition.ISOLATION_DEFAULT) {
            ignored.add("isolation is ignored in the transaction of the claim, so lock rows instead");
        }
        if (attribute.getTimeout() != TransactionDefinition.TIMEOUT_DEFAULT) {
            ignored.add(
                    "timeout is ignored in the transaction of the claim, so set spring.transaction.default-timeout");
        }
        if (attribute.isReadOnly()) {
            ignored.add("readOnly is ignored, because the claim is a write");
        }
        if (attribute instanceof RuleBasedTransactionAttribute rules
                && rules.getRollbackRules().stream().anyMatch(NoRollbackRuleAttribute.class::isInstance)) {
            ignored.add("noRollbackFor is ignored, so catch the exception to commit");
        }
    }

    static String leavesTheClaim(String propagation) {
        return "remove propagation " + propagation + ", which leaves the transaction of the claim";
    }

    /** Looks up the transaction manager as Spring's transaction interceptor does. */
    private @Nullable TransactionManager manager(String qualifier, ListenerMethod method) {
        if (!qualifier.isEmpty()) {
            return qualified(qualifier);
        }
        return Optional.ofNullable(BeanFactoryAnnotationUtils.getQualifierValue(method.beanClass()))
                .map(this::qualified)
                .or(() -> Optional.ofNullable(beans.getBeanProvider(TransactionManagementConfigurer.class)
                                .getIfUnique())
                        .map(TransactionManagementConfigurer::annotationDrivenTransactionManager))
                .orElseGet(() -> beans.getBeanProvider(TransactionManager.class).getIfUnique());
    }

    private @Nullable TransactionManager qualified(String qualifier) {
        try {
            return BeanFactoryAnnotationUtils.qualifiedBeanOfType(beans, TransactionManager.class, qualifier);
        } catch (NoSuchBeanDefinitionException | BeanNotOfRequiredTypeException e) {
            return null;
        }
    }
}
