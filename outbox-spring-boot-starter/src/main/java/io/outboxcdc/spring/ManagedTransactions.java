package io.outboxcdc.spring;

import io.outboxcdc.client.internal.CheckedCommit;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.kafka.support.KafkaUtils;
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
import java.sql.Statement;
import java.util.Objects;
import java.util.Optional;
import javax.sql.DataSource;

/**
 * Lets the plain-JDBC inbox drive Spring transactions: getting a connection begins one, and committing the connection
 * commits it. Repositories and templates that a listener calls therefore join the transaction of the claim.
 */
final class ManagedTransactions extends AbstractDataSource {

    private static final Log LOG = LogFactory.getLog(ManagedTransactions.class);
    private static final int VALIDATION_SECONDS = 5;

    private final DataSource dataSource;
    private final PlatformTransactionManager manager;
    private final Optional<CommitHook> hook;
    private final JdbcTemplate jdbc;

    ManagedTransactions(DataSource dataSource, PlatformTransactionManager manager) {
        this.dataSource = dataSource;
        this.manager = manager;
        this.jdbc = new JdbcTemplate(dataSource);
        this.hook = CommitHook.installOn(manager);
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
                    new Class<?>[] {Connection.class, CheckedCommit.class},
                    new Boundary(
                            status,
                            TransactionTracker.requireWritable(dataSource).getConnection()));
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

    /** Omits the exception's message, which can quote a payload. */
    private static String origin(Throwable failure) {
        StackTraceElement[] frames = failure.getStackTrace();
        return failure.getClass().getName() + (frames.length == 0 ? "" : " at " + frames[0]);
    }

    private final class Boundary implements InvocationHandler, TransactionSynchronization {
        private final TransactionStatus status;
        private final Connection connection;
        private CheckedCommit.Check check = (target, suffix) -> {
            try (Statement statement = target.createStatement()) {
                statement.execute("SELECT 1" + suffix);
            }
        };
        private boolean hooked;
        private boolean committed;
        private boolean connected = true;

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
                    case "isValid" -> connected;
                    case "close", "rollback", "abort", "setAutoCommit", "setNetworkTimeout" -> null;
                    default -> throw new SQLException("Cannot call " + name + " after the transaction has completed.");
                };
            }
            try {
                if (name.equals("beforeRelease")) {
                    LastCallback.register((Runnable) Objects.requireNonNull(arguments)[0]);
                } else if (name.equals("commit")) {
                    check = arguments == null ? check : (CheckedCommit.Check) arguments[0];
                    commit();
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

        private void commit() throws SQLException {
            TransactionSynchronizationManager.registerSynchronization(this);
            hooked = hook.isPresent() && CheckedCommit.commitsWithoutWriting(connection);
            try {
                if (hooked) {
                    hook.orElseThrow()
                            .during(status, () -> check(CheckedCommit.THEN_COMMIT), () -> manager.commit(status));
                } else {
                    manager.commit(status);
                }
            } catch (RuntimeException e) {
                if (!committed) {
                    throw e;
                }
                LOG.warn("A message of group '" + KafkaUtils.getConsumerGroupId()
                        + "' was committed and will not be retried, but an afterCommit callback failed with "
                        + origin(NestedExceptionUtils.getMostSpecificCause(e)) + ".");
            }
        }

        /** The last chance to tell an outage from a rejected commit, before the connection returns to the pool. */
        @Override
        public void afterCompletion(int outcome) {
            committed = outcome == STATUS_COMMITTED;
            try {
                connected = committed || connection.isValid(VALIDATION_SECONDS);
            } catch (SQLException e) {
                connected = false;
            }
        }

        @Override
        public void beforeCommit(boolean readOnly) {
            if (!hooked) {
                check("");
            }
        }

        /** If an earlier callback swallowed an SQL error, PostgreSQL would turn COMMIT into a silent rollback. */
        private void check(String suffix) {
            // The template's connection also enforces the transaction's timeout.
            jdbc.execute((Connection timed) -> {
                check.run(timed, suffix);
                return true;
            });
        }
    }
}
