package io.outboxcdc.client.inbox;

import org.jspecify.annotations.Nullable;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.Statement;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Wraps the connection that a handler receives. Ending the transaction or closing the connection would silently
 * separate the claim from its effect, so those JDBC calls and SQL statements are rejected. Only a statement's first
 * words are checked; {@link Transaction} makes the remaining cases fail in the database. Savepoints are allowed.
 */
final class HandlersConnection {

    private static final Set<String> REFUSED = Set.of("commit", "close", "abort", "setAutoCommit");

    private static final Set<String> TAKE_SQL = Set.of(
            "prepareStatement",
            "prepareCall",
            "execute",
            "executeQuery",
            "executeUpdate",
            "executeLargeUpdate",
            "addBatch");

    private static final Pattern TRANSACTION_CONTROL = Pattern.compile(
            "\\s*(begin|start\\s+transaction|commit|end|abort|prepare\\s+transaction"
                    + "|rollback(?!(\\s+(work|transaction))?\\s+to\\b))\\b",
            Pattern.CASE_INSENSITIVE);

    private HandlersConnection() {}

    static Connection of(Connection connection) {
        return proxy(Connection.class, (view, method, arguments) -> {
            boolean wholeRollback = method.getName().equals("rollback") && method.getParameterCount() == 0;
            if (REFUSED.contains(method.getName()) || wholeRollback) {
                throw refusal("called " + method.getName() + " on the connection");
            }
            Object result = call(connection, method, arguments);
            return result instanceof Statement statement
                    ? statement(method.getReturnType(), statement, (Connection) view)
                    : result;
        });
    }

    private static Object statement(Class<?> type, Statement statement, Connection view) {
        return proxy(
                type,
                (proxy, method, arguments) ->
                        method.getName().equals("getConnection") ? view : call(statement, method, arguments));
    }

    private static @Nullable Object call(Object target, Method method, Object @Nullable [] arguments) throws Throwable {
        if (TAKE_SQL.contains(method.getName()) && arguments != null && arguments[0] instanceof String sql) {
            Matcher control = TRANSACTION_CONTROL.matcher(sql);
            if (control.lookingAt()) {
                throw refusal("executed " + control.group(1));
            }
        }
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }

    private static IllegalStateException refusal(String what) {
        return new IllegalStateException(
                "A handler " + what + ". Handlers must not control the transaction: the inbox commits the"
                        + " effect together with the claim. Throw to roll back.");
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(HandlersConnection.class.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
