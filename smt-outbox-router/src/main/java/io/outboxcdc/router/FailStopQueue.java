package io.outboxcdc.router;

import io.debezium.connector.base.QueueProvider;
import io.debezium.pipeline.ErrorHandler;
import io.outboxcdc.router.internal.PrivateFields;

import java.util.Map;

/**
 * Accepts no record after the task has failed. The binlog client reads on after an event that it cannot decode or process, and a poll
 * that is already waiting would return the next event or heartbeat. Connect would store its offset, which is past the failed event.
 */
record FailStopQueue<T>(QueueProvider<T> records, ErrorHandler errors) implements QueueProvider<T> {

    /** Call before the binlog client starts. The polling thread may keep using the wrapped queue. */
    static void install(ErrorHandler errors) throws ReflectiveOperationException {
        Object owner = PrivateFields.read(errors, "queue");
        if (!(PrivateFields.read(owner, "queue") instanceof QueueProvider<?> records)) {
            throw new IllegalStateException("The task's queue has no QueueProvider");
        }
        PrivateFields.field(owner, "queue").set(owner, new FailStopQueue<>(records, errors));
    }

    @Override
    public void enqueue(T record) throws InterruptedException {
        if (errors.getProducerThrowable() == null) {
            records.enqueue(record);
        }
    }

    @Override
    public T poll() throws InterruptedException {
        return records.poll();
    }

    @Override
    public int size() {
        return records.size();
    }

    @Override
    public String name() {
        return records.name();
    }

    @Override
    public void configure(Map<String, ?> options) {
        records.configure(options);
    }

    @Override
    public void close() {
        records.close();
    }
}
