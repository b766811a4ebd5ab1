package io.outboxcdc.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import javax.sql.DataSource;

/**
 * Lets the plain-JDBC inbox drive Spring transactions: getting a connection begins one, and committing the connection
 * commits it. Repositories and templates that a listener calls therefore join the transaction of the claim.
 */
final class ManagedTransactions extends AbstractDataSource {

    private final DataSource dataSource;
    private final PlatformTransactionManager manager;

    ManagedTransactions(DataSource dataSource, PlatformTransactionManager manager) {
        this.dataSource = dataSource;
        this.manager = manager;
    }

    @Override
    public Connection getConnection() throws SQLException {
        TransactionStatus status;
        try {
            status = manager.getTransaction(
                    new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_REQUIRES_NEW));
        } catch (RuntimeException e) {
            throw asSqlException(e);
        }
        try {
            return (Connection) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {Connection.class},
                    new Boundary(status, TransactionTracker.requireWritable(dataSource)));
        } catch (RuntimeException e) {
            manager.rollback(status);
            throw e;
        }
    }

    @Override
    public Connection getConnection(String user, String password) throws SQLException {
        throw new SQLFeatureNotSupportedException("The transaction manager chooses the credentials.");
    }

    private static SQLException asSqlException(RuntimeException failure) {
        return new SQLException(
                NestedExceptionUtils.getMostSpecificCause(failure).toString(), failure);
    }

    private final class Boundary implements InvocationHandler, TransactionSynchronization {
        private final TransactionStatus status;
        private final Connection connection;

        Boundary(TransactionStatus status, Connection connection) {
            this.status = status;
            this.connection = connection;
        }

        @Override
        public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
            String name = method.getName();
            if (status.isCompleted()) {
                // The connection is back in the pool, which resets and validates it.
                return switch (name) {
                    case "isValid" -> true;
                    case "close", "rollback", "abort", "setAutoCommit", "setNetworkTimeout" -> null;
                    default -> throw new SQLException("Cannot call " + name + " after the transaction has completed.");
                };
            }
            try {
                if (name.equals("commit")) {
                    TransactionSynchronizationManager.registerSynchronization(this);
                    manager.commit(status);
                } else if (name.equals("close") || (name.equals("rollback") && arguments == null)) {
                    manager.rollback(status);
                } else {
                    return method.invoke(connection, arguments);
                }
                return null;
            } catch (InvocationTargetException e) {
                throw e.getTargetException();
            } catch (RuntimeException e) {
                throw asSqlException(e);
            }
        }

        /** If an earlier callback swallowed an SQL error, PostgreSQL would turn COMMIT into a silent rollback. */
        @Override
        public void beforeCommit(boolean readOnly) {
            new JdbcTemplate(dataSource).execute("SELECT 1");
        }
    }
}
