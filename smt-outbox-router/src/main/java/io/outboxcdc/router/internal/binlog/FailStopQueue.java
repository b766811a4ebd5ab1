package io.outboxcdc.router.internal.binlog;

import io.debezium.connector.base.QueueProvider;
import io.debezium.pipeline.DataChangeEvent;
import io.debezium.pipeline.ErrorHandler;
import io.debezium.pipeline.EventDispatcher;
import io.outboxcdc.router.internal.upstream.DebeziumField;
import org.apache.kafka.connect.errors.ConnectException;

import java.util.Map;

/**
 * Accepts no record after the task has failed. The binlog client reads on after an event that it cannot decode or process, and a poll
 * that is already waiting would return the next event or heartbeat. Connect would store its offset, which is past the failed event.
 */
record FailStopQueue(QueueProvider<DataChangeEvent> records, ErrorHandler errors, BinlogBacklog backlog)
        implements QueueProvider<DataChangeEvent> {

    /** Call before the binlog client starts. The polling thread may keep using the wrapped queue. */
    @SuppressWarnings("unchecked") // the element type of every connector's queue
    static void install(EventDispatcher<?, ?> dispatcher, ErrorHandler errors, BinlogBacklog backlog)
            throws ReflectiveOperationException {
        Object owner = DebeziumField.QUEUE.of(dispatcher);
        if (!(DebeziumField.QUEUE_PROVIDER.of(owner) instanceof QueueProvider<?> records)) {
            throw new IllegalStateException("The task's queue has no QueueProvider");
        }
        DebeziumField.QUEUE_PROVIDER.set(
                owner, new FailStopQueue((QueueProvider<DataChangeEvent>) records, errors, backlog));
    }

    @Override
    public void enqueue(DataChangeEvent event) throws InterruptedException {
        if (errors.getProducerThrowable() == null) {
            try {
                records.enqueue(new DataChangeEvent(backlog.check(event.getRecord())));
            } catch (ConnectException e) {
                // Fail the task directly, because Debezium can be configured to skip an event that throws.
                errors.setProducerThrowable(e);
            }
        }
    }

    @Override
    public DataChangeEvent poll() throws InterruptedException {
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
