package io.outboxcdc.router;

import io.debezium.connector.common.BaseSourceTask;
import io.debezium.connector.postgresql.Module;
import io.debezium.connector.postgresql.PostgresConnector;
import io.debezium.connector.postgresql.PostgresConnectorTask;
import io.debezium.connector.postgresql.PostgresTaskContext;
import io.debezium.connector.postgresql.connection.ReplicationConnection;
import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.connect.errors.ConnectException;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Checks that the installed Debezium has the methods that {@link OutboxConnectorTask} overrides. Without them the JVM still loads the
 * task, which would then run without resuming exactly.
 */
final class DebeziumSupport {

    private static final String HOOK = "validateSchemaHistory";
    private static final String CONNECT = "createReplicationConnection";

    /** Debezium's task implements these in every supported version. */
    private static final List<String> LIFECYCLE = List.of("start", CONNECT, "doPoll", "doStop");

    private DebeziumSupport() {}

    /** @throws ConnectException if the installed Debezium is not supported */
    static void require() {
        if (!hasResumeHook(BaseSourceTask.class)
                || !LIFECYCLE.stream().allMatch(name -> isOverridden(PostgresConnectorTask.class, name))) {
            throw unsupported("lacks a method that the task overrides");
        }
    }

    static ConnectException unsupported(String defect) {
        return new ConnectException(TaskCode.CONTINUITY_UNCHECKED.message(
                ("OutboxConnector does not support Debezium %s, which %s. Install Debezium 3.2 to 3.8, or set"
                                + " connector.class to %s; OutboxRouter works with either class.")
                        .formatted(Module.version(), defect, PostgresConnector.class.getName())));
    }

    /** Calls the superclass's method of Debezium 3.2 and 3.3, which the compiler does not know. {@code caller} is the task's. */
    static ReplicationConnection formerReplicationConnection(
            MethodHandles.Lookup caller,
            OutboxConnectorTask task,
            PostgresTaskContext context,
            int retries,
            Duration delay) {
        MethodType type = MethodType.methodType(
                ReplicationConnection.class, PostgresTaskContext.class, int.class, Duration.class);
        try {
            return (ReplicationConnection)
                    caller.findSpecial(PostgresConnectorTask.class, CONNECT, type, OutboxConnectorTask.class)
                            .invoke(task, context, retries, delay);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw unsupported("cannot create a replication connection (" + e + ")");
        }
    }

    static boolean hasResumeHook(Class<?> debeziumTask) {
        return isOverridden(debeziumTask, HOOK);
    }

    private static boolean isOverridden(Class<?> debeziumTask, String name) {
        return methods(debeziumTask, name)
                .anyMatch(theirs -> methods(OutboxConnectorTask.class, name)
                        .anyMatch(ours -> ours.getReturnType() == theirs.getReturnType()
                                && Arrays.equals(ours.getParameterTypes(), theirs.getParameterTypes())));
    }

    private static Stream<Method> methods(Class<?> task, String name) {
        return Arrays.stream(task.getDeclaredMethods())
                .filter(method -> method.getName().equals(name) && !Modifier.isPrivate(method.getModifiers()));
    }
}
