package io.outboxcdc.router.internal.upstream;

import org.apache.kafka.connect.source.SourceTask;

import java.lang.reflect.Field;

/**
 * Finds the task that owns a Debezium queue. Debezium passes its task to no extension, and only the callbacks that the task creates
 * refer to it. The reference is found by its type, because the JVM chooses the name and position of a captured variable.
 */
public final class QueueOwner {

    private QueueOwner() {}

    public static SourceTask of(Object queue) throws ReflectiveOperationException {
        Object callback = DebeziumField.LOGGING_CONTEXT.of(queue);
        for (Field field : callback.getClass().getDeclaredFields()) {
            if (SourceTask.class.isAssignableFrom(field.getType())) {
                field.setAccessible(true);
                return (SourceTask) field.get(callback);
            }
        }
        throw new NoSuchFieldException("The queue's logging callback does not refer to a task");
    }
}
