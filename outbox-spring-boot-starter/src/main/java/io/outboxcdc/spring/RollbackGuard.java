package io.outboxcdc.spring;

import org.springframework.core.PriorityOrdered;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * Rolls back a transaction that Spring has left open. Spring takes a {@code TransactionException} from a before-commit callback,
 * such as a refusal to publish, for a failed commit, and skips the rollback. Restoring auto-commit would then commit the business
 * change without its event, and JPA would keep the connection and its locks.
 *
 * <p>It guards every transaction, because a refusal can also come from an inner one.
 */
final class RollbackGuard implements TransactionSynchronization, PriorityOrdered {

    private final List<Object> resources;
    private boolean endedBySpring;

    private RollbackGuard(List<Object> resources) {
        this.resources = resources;
    }

    /** Guards the current transaction, which has bound these resources to the thread. */
    static void register(List<Object> resources) {
        TransactionSynchronizationManager.registerSynchronization(new RollbackGuard(resources));
    }

    /** The resources of the current transaction; empty if it is not guarded. */
    static List<Object> currentResources() {
        return TransactionSynchronizationManager.getSynchronizations().stream()
                .filter(RollbackGuard.class::isInstance)
                .flatMap(guard -> ((RollbackGuard) guard).resources.stream())
                .toList();
    }

    /** Releases the locks before the application's callbacks run. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    /** Spring calls this before each commit or rollback that it sends. */
    @Override
    public void beforeCompletion() {
        endedBySpring = true;
    }

    @Override
    public void afterCompletion(int status) {
        if (endedBySpring && status != STATUS_UNKNOWN) {
            return;
        }
        JpaTransactions.rollBack(resources);
        for (Object resource : resources) {
            if (resource instanceof ConnectionHolder holder && holder.getConnectionHandle() != null) {
                rollBack(holder);
            }
        }
    }

    private static void rollBack(ConnectionHolder holder) {
        // If the connection is that of an enclosing transaction, the rest of its work must not be committed either.
        holder.setRollbackOnly();
        try {
            Connection connection = holder.getConnection();
            if (!connection.isClosed() && !connection.getAutoCommit()) {
                connection.rollback();
            }
        } catch (SQLException e) {
            throw new TransactionSystemException("Cannot roll back a transaction whose commit has failed.", e);
        }
    }
}
