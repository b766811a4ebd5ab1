package io.outboxcdc.router;

import io.debezium.connector.common.BaseSourceTask;
import io.debezium.connector.postgresql.Module;
import io.debezium.connector.postgresql.PostgresConnector;
import org.apache.kafka.connect.errors.ConnectException;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Optional;

/**
 * Checks that the installed Debezium has the method that {@link OutboxConnectorTask} overrides. Without it the JVM still loads the
 * task, which would then run without resuming exactly.
 */
final class DebeziumSupport {

    private static final String HOOK = "validateSchemaHistory";

    private DebeziumSupport() {}

    /** @throws ConnectException if the installed Debezium is not supported */
    static void require() {
        if (!hasResumeHook(BaseSourceTask.class)) {
            throw new ConnectException(
                    ("OutboxConnector does not support Debezium %s. Install Debezium 3.2 to 3.7, or set"
                                    + " connector.class to %s; OutboxRouter works with either class.")
                            .formatted(Module.version(), PostgresConnector.class.getName()));
        }
    }

    static boolean hasResumeHook(Class<?> debeziumTask) {
        return hook(debeziumTask)
                .flatMap(theirs -> hook(OutboxConnectorTask.class)
                        .filter(ours -> ours.getReturnType() == theirs.getReturnType()
                                && Arrays.equals(ours.getParameterTypes(), theirs.getParameterTypes())))
                .isPresent();
    }

    private static Optional<Method> hook(Class<?> task) {
        return Arrays.stream(task.getDeclaredMethods())
                .filter(method -> method.getName().equals(HOOK) && !Modifier.isPrivate(method.getModifiers()))
                .findFirst();
    }
}
