package io.outboxcdc.router.internal.delivery;

import io.outboxcdc.router.internal.output.OutageWait;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.connect.source.SourceTask;
import org.apache.kafka.connect.source.SourceTaskContext;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import static io.outboxcdc.router.internal.PrivateFields.field;
import static io.outboxcdc.router.internal.PrivateFields.read;

/**
 * Reaches the producer that the worker created for this task. Connect has no hook between writing an offset and committing it, and
 * none for a blocked send, so this uses private fields, which are the same in Connect 3.7 to 4.3.
 */
record WorkerTaskAccess(Object workerTask) {

    static WorkerTaskAccess of(SourceTask task, SourceTaskContext context) throws ReflectiveOperationException {
        Map<?, ?> tasks = (Map<?, ?>) read(context, "configState", "configTransformer", "worker", "tasks");
        Object workerTask = tasks.get(read(context, "id"));
        if (workerTask == null || !task.equals(read(workerTask, "task"))) {
            throw new IllegalStateException("the worker no longer runs this task");
        }
        return new WorkerTaskAccess(workerTask);
    }

    @SuppressWarnings("unchecked") // as Connect declares it
    Producer<byte[], byte[]> producer() throws ReflectiveOperationException {
        return (Producer<byte[], byte[]>) read(workerTask, "producer");
    }

    void replaceProducer(Producer<byte[], byte[]> producer) throws ReflectiveOperationException {
        // Replace the offset store's producer too. Connect reports a failed offset write in preference to the failed
        // commit, so that error must also name the cause.
        if (transactionalOffsetsTopic().isPresent()) {
            Object store = ((Optional<?>) read(workerTask, "offsetStore", "connectorStore"))
                    .orElseThrow(IllegalStateException::new);
            Object log = read(store, "offsetLog");
            Field offsetsProducer = field(log, "producer");
            field(workerTask, "producer").set(workerTask, producer);
            offsetsProducer.set(log, Optional.of(producer));
        } else {
            field(workerTask, "producer").set(workerTask, producer);
        }
    }

    /**
     * Creates the wait for an outage. It resolves Connect's private members now, so that a missing one is noticed at startup. The
     * wait first commits the records that were sent, as Connect does for a paused task: their transaction would otherwise time
     * out and fail the task.
     */
    OutageWait outageWait(boolean transactional) throws ReflectiveOperationException {
        CountDownLatch stopRequested = (CountDownLatch) read(workerTask, "stopRequestedLatch");
        OutageWait sleep = delay -> !stopRequested.await(delay.toMillis(), TimeUnit.MILLISECONDS);
        if (!transactional) {
            return sleep;
        }
        Field open = field(workerTask, "transactionOpen");
        if (open.getType() != boolean.class) {
            throw new NoSuchFieldException("boolean transactionOpen");
        }
        Object boundaries = read(workerTask, "transactionBoundaryManager");
        Method commit = boundaries.getClass().getMethod("maybeCommitFinalTransaction");
        commit.setAccessible(true);
        return delay -> {
            if (open.getBoolean(workerTask)) {
                commit.invoke(boundaries);
            }
            return sleep.pause(delay);
        };
    }

    long offsetFlushIntervalMillis() throws ReflectiveOperationException {
        return ((AbstractConfig) read(workerTask, "workerConfig")).getLong("offset.flush.interval.ms");
    }

    AbstractConfig producerConfig() throws ReflectiveOperationException {
        return (AbstractConfig) read(workerTask, "producer", "producerConfig");
    }

    /** The offsets topic, if the task's own producer writes the offsets, as it does with exactly-once; otherwise empty. */
    Optional<String> transactionalOffsetsTopic() throws ReflectiveOperationException {
        return producerConfig().getString(ProducerConfig.TRANSACTIONAL_ID_CONFIG) == null
                ? Optional.empty()
                : Optional.of((String) read(workerTask, "offsetStore", "primaryOffsetsTopic"));
    }
}
