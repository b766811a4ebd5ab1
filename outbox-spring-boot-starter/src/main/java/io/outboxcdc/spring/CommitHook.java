package io.outboxcdc.spring;

import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.vendor.HibernateJpaDialect;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Runs a step after everything else that a Spring transaction does before its commit, so that the step can send the COMMIT.
 * Spring's {@code beforeCommit} callbacks are too early: {@code beforeCompletion} callbacks and Hibernate's flush follow them.
 */
final class CommitHook implements TransactionExecutionListener {

    private final Map<TransactionExecution, Runnable> steps = new ConcurrentHashMap<>();
    private final Consumer<Runnable> runLast;

    private CommitHook(Consumer<Runnable> runLast) {
        this.runLast = runLast;
    }

    /** Empty for any other manager or JPA provider, including subclasses, whose commit may still write. */
    static Optional<CommitHook> installOn(PlatformTransactionManager manager) {
        Optional<Consumer<Runnable>> runLast = Optional.empty();
        if (manager.getClass() == DataSourceTransactionManager.class
                || manager.getClass() == JdbcTransactionManager.class) {
            runLast = Optional.of(Runnable::run);
        } else if (manager.getClass().getName().equals("org.springframework.orm.jpa.JpaTransactionManager")) {
            runLast = Hibernate.runLast(manager);
        }
        Optional<CommitHook> hook = runLast.map(CommitHook::new);
        hook.ifPresent(listener -> TransactionTracker.addListener((ConfigurableTransactionManager) manager, listener));
        return hook;
    }

    /** Calls {@code commit}, during which {@code step} runs unless the transaction rolls back first. */
    void during(TransactionStatus status, Runnable step, Runnable commit) {
        steps.put(status, step);
        try {
            commit.run();
        } finally {
            steps.remove(status);
        }
    }

    @Override
    public void beforeCommit(TransactionExecution transaction) {
        Runnable step = steps.get(transaction);
        if (step != null) {
            runLast.accept(step);
        }
    }

    /** Loaded only with JPA. */
    private static final class Hibernate {

        static Optional<Consumer<Runnable>> runLast(PlatformTransactionManager manager) {
            JpaTransactionManager jpa = (JpaTransactionManager) manager;
            if (!(jpa.getJpaDialect() instanceof HibernateJpaDialect)) {
                return Optional.empty();
            }
            Object factory = Objects.requireNonNull(jpa.getEntityManagerFactory());
            return Optional.of(step -> JpaTransactions.AfterFlush.register(
                    ((EntityManagerHolder)
                                    Objects.requireNonNull(TransactionSynchronizationManager.getResource(factory)))
                            .getEntityManager(),
                    step));
        }

        private Hibernate() {}
    }
}
