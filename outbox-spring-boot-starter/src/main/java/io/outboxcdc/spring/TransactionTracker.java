package io.outboxcdc.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.PriorityOrdered;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionSynchronizationUtils;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import java.util.stream.Stream;
import javax.sql.DataSource;

/**
 * Knows whether a write on the current connection will still be committed. Spring's own flags do not tell: they report
 * an active transaction during after-commit callbacks, and during a transaction on another resource.
 */
final class TransactionTracker implements BeanPostProcessor, PriorityOrdered {

    private enum State {
        WRITABLE,
        READ_ONLY,
        COMPLETED
    }

    /** A transaction manager creates one holder per transaction, and holders compare by identity. */
    private static final Map<ConnectionHolder, State> STATES = Collections.synchronizedMap(new WeakHashMap<>());

    /** Returns the holder of the current transaction's connection to {@code dataSource}. */
    static ConnectionHolder requireWritable(DataSource dataSource) {
        if (TransactionSynchronizationManager.getResource(resourceKey(dataSource)) instanceof ConnectionHolder holder) {
            State state = STATES.get(holder);
            if (state != null) {
                return switch (state) {
                    case WRITABLE -> holder;
                    case READ_ONLY ->
                        throw new IllegalTransactionStateException(
                                "Cannot publish in a read-only transaction. Remove readOnly from the outermost @Transactional.");
                    case COMPLETED ->
                        throw new IllegalTransactionStateException(
                                "Cannot publish: the transaction has already completed. Publish from the @Transactional"
                                        + " method or from a plain @EventListener.");
                };
            }
        }
        guardUntracked();
        throw new IllegalTransactionStateException(
                "There is no transaction on the outbox's DataSource. Use"
                        + " @Transactional or TransactionTemplate, with a JDBC or JPA transaction manager bean for that DataSource.");
    }

    /** Guards a transaction whose manager is not a bean. Its resources are unknown if a tracked transaction encloses it. */
    private static void guardUntracked() {
        List<Object> bound =
                List.copyOf(TransactionSynchronizationManager.getResourceMap().values());
        if (TransactionSynchronizationManager.isActualTransactionActive()
                && TransactionSynchronizationManager.isSynchronizationActive()
                && RollbackGuard.currentResources().isEmpty()
                && bound.stream()
                        .noneMatch(each -> each instanceof ConnectionHolder holder && STATES.containsKey(holder))) {
            RollbackGuard.register(bound);
        }
    }

    /** The key under which a transaction manager binds the connection of {@code dataSource}. */
    static Object resourceKey(DataSource dataSource) {
        return TransactionSynchronizationUtils.unwrapResourceIfNecessary(
                dataSource instanceof TransactionAwareDataSourceProxy proxy
                        ? Objects.requireNonNull(proxy.getTargetDataSource())
                        : dataSource);
    }

    /** Adds this listener to every transaction manager. Boot does that only for the one that it creates itself. */
    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean instanceof PlatformTransactionManager && bean instanceof ConfigurableTransactionManager manager) {
            addListener(manager, new Boundaries(manager));
        }
        return bean;
    }

    /** Replaces the collection, which may be immutable or in use. */
    static void addListener(ConfigurableTransactionManager manager, TransactionExecutionListener listener) {
        List<TransactionExecutionListener> listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
        listeners.add(listener);
        manager.setTransactionExecutionListeners(listeners);
    }

    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    private record Boundaries(ConfigurableTransactionManager manager) implements TransactionExecutionListener {
        @Override
        public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
            if (failure != null
                    || !transaction.isNewTransaction()
                    || !TransactionSynchronizationManager.isSynchronizationActive()) {
                return;
            }
            if (manager instanceof ResourceTransactionManager owner) {
                RollbackGuard.register(
                        Stream.ofNullable(TransactionSynchronizationManager.getResource(owner.getResourceFactory()))
                                .toList());
            }
            State state = transaction.isReadOnly() ? State.READ_ONLY : State.WRITABLE;
            for (Object resource :
                    TransactionSynchronizationManager.getResourceMap().values()) {
                // A connection that is already tracked belongs to an enclosing transaction on another data source.
                if (resource instanceof ConnectionHolder holder && STATES.putIfAbsent(holder, state) == null) {
                    TransactionSynchronizationManager.registerSynchronization(new End(holder));
                }
            }
        }

        @Override
        public void beforeCommit(TransactionExecution transaction) {
            if (transaction.isNewTransaction() && TransactionSynchronizationManager.isSynchronizationActive()) {
                CommitVeto.check();
            }
        }
    }

    /**
     * Marks a transaction as completed, before the application's after-commit callbacks run. {@code beforeCompletion} would be
     * too early: JPA flushes later, and entity listeners may publish.
     */
    private record End(ConnectionHolder holder) implements TransactionSynchronization, PriorityOrdered {
        @Override
        public int getOrder() {
            return HIGHEST_PRECEDENCE;
        }

        @Override
        public void savepoint(Object savepoint) {
            HeldLocks.savepointSet(holder);
        }

        @Override
        public void afterCommit() {
            complete();
        }

        @Override
        public void afterCompletion(int status) {
            complete();
        }

        private void complete() {
            STATES.put(holder, State.COMPLETED);
            HeldLocks.completed(holder);
        }
    }
}
