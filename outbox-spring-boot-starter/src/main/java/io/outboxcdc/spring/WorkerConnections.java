package io.outboxcdc.spring;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import javax.sql.DataSource;

/**
 * Limits the connections that the workers of all groups hold at once. If they took the whole pool, a handler that needs a second
 * connection would wait for all others, and the application would get none.
 */
final class WorkerConnections {
    private static final Log LOG = LogFactory.getLog(WorkerConnections.class);
    private static final int RESERVED = 2;

    /** The size property of HikariCP, Tomcat's pool, DBCP, and c3p0 or UCP. */
    private static final List<String> SIZE_PROPERTIES =
            List.of("maximumPoolSize", "maxActive", "maxTotal", "maxPoolSize");

    private final int workersPerGroup;
    private final int poolSize;
    private final int budget;
    private final Semaphore free;
    private volatile int perHandler = 1;

    WorkerConnections(DataSource dataSource, int workersPerGroup) {
        this.workersPerGroup = workersPerGroup;
        this.poolSize =
                workersPerGroup == 0 ? Integer.MAX_VALUE : sizeOf(dataSource).orElse(Integer.MAX_VALUE);
        this.budget = Math.max(1, poolSize - RESERVED);
        this.free = new Semaphore(budget, true);
    }

    /** Logs the sizes for this number of groups. */
    void report(int groups) {
        int workers = groups * workersPerGroup;
        if (workers > budget) {
            LOG.warn("INBOX_POOL_TOO_SMALL: outbox.inbox.workers asks for " + workers
                    + " workers in all, but the pool has " + poolSize
                    + " connections, so at most " + budget
                    + " run at once. Raise spring.datasource.hikari.maximum-pool-size to " + (workers + RESERVED)
                    + " plus what the application needs.");
        } else if (workers > 0) {
            LOG.info("The inbox has " + workers + " workers in all, on a pool of "
                    + (poolSize == Integer.MAX_VALUE ? "unknown size." : poolSize + " connections."));
        }
    }

    /** Waits for a handler's share of the pool, and returns what releases it. */
    Runnable acquire() {
        int connections = Math.min(perHandler, budget);
        free.acquireUninterruptibly(connections);
        return () -> free.release(connections);
    }

    /** If the current handler suspends its transaction, as {@code REQUIRES_NEW} does, all later handlers count twice. */
    void watchForNesting() {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void suspend() {
                perHandler = 2;
            }
        });
    }

    private static Optional<Integer> sizeOf(DataSource dataSource) {
        if (dataSource instanceof DelegatingDataSource wrapper && wrapper.getTargetDataSource() != null) {
            return sizeOf(wrapper.getTargetDataSource());
        }
        BeanWrapper pool = PropertyAccessorFactory.forBeanPropertyAccess(unwrapHikari(dataSource));
        return SIZE_PROPERTIES.stream()
                .filter(pool::isReadableProperty)
                .map(pool::getPropertyValue)
                .filter(Integer.class::isInstance)
                .map(Integer.class::cast)
                .filter(size -> size > 0)
                .findFirst();
    }

    private static Object unwrapHikari(DataSource dataSource) {
        try {
            Class<?> hikari = ClassUtils.forName("com.zaxxer.hikari.HikariDataSource", null);
            return dataSource.isWrapperFor(hikari) ? dataSource.unwrap(hikari) : dataSource;
        } catch (ClassNotFoundException | SQLException | RuntimeException e) {
            // A routing data source, for example, may have no target yet.
            return dataSource;
        }
    }
}
