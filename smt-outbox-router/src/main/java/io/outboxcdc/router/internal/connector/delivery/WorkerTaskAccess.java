package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.router.internal.connector.ConnectorSettings;
import io.outboxcdc.router.internal.connector.output.OutageWait;
import io.outboxcdc.router.internal.upstream.ConnectField;
import io.outboxcdc.router.internal.upstream.PrivateMethods;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.connect.source.SourceTask;
import org.apache.kafka.connect.source.SourceTaskContext;

import java.lang.reflect.Method;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Reaches the producer and the transactions of the worker's object for this task. */
record WorkerTaskAccess(Object worker, Object workerTask, SourceTaskContext context) {

    private static final String FLUSH_INTERVAL = "offset.flush.interval.ms";

    static WorkerTaskAccess of(SourceTask task, SourceTaskContext context) throws ReflectiveOperationException {
        Object worker =
                ConnectField.WORKER.of(ConnectField.CONFIG_TRANSFORMER.of(ConnectField.CONFIG_STATE.of(context)));
        for (Object workerTask : ((Map<?, ?>) ConnectField.TASKS.of(worker)).values()) {
            if (task.equals(ConnectField.TASK.of(workerTask))) {
                return new WorkerTaskAccess(worker, workerTask, context);
            }
        }
        throw new IllegalStateException("the worker no longer runs this task");
    }

    @SuppressWarnings("unchecked") // as Connect declares it
    Producer<byte[], byte[]> producer() throws ReflectiveOperationException {
        return (Producer<byte[], byte[]>) ConnectField.PRODUCER.of(workerTask);
    }

    void replaceProducer(Producer<byte[], byte[]> producer) throws ReflectiveOperationException {
        // Replace the offset store's producer too. Connect reports a failed offset write in preference to the failed
        // commit, so that error must also name the cause.
        if (transactionalOffsetsTopic().isPresent()) {
            Object store = ((Optional<?>) ConnectField.CONNECTOR_STORE.of(offsetStore()))
                    .orElseThrow(IllegalStateException::new);
            Object log = ConnectField.OFFSET_LOG.of(store);
            // Read it first, so that a missing field leaves both producers unchanged.
            ConnectField.OFFSETS_PRODUCER.of(log);
            ConnectField.PRODUCER.set(workerTask, producer);
            ConnectField.OFFSETS_PRODUCER.set(log, Optional.of(producer));
        } else {
            ConnectField.PRODUCER.set(workerTask, producer);
        }
    }

    /** Creates the wait for an outage. It resolves Connect's private members now, so that a missing one is noticed at startup. */
    OutageWait outageWait() throws ReflectiveOperationException {
        CountDownLatch stopRequested = (CountDownLatch) ConnectField.STOP_LATCH.of(workerTask);
        return delay -> !stopRequested.await(delay.toMillis(), TimeUnit.MILLISECONDS);
    }

    /**
     * The same for a task with transactions. The wait first commits the records that were sent, as Connect does for a paused task:
     * their transaction would otherwise time out and fail the task.
     */
    OutageWait committingOutageWait(BooleanSupplier inTransaction) throws ReflectiveOperationException {
        OutageWait sleep = outageWait();
        Method commit = PrivateMethods.commitTransaction(workerTask.getClass());
        return delay -> {
            if (inTransaction.getAsBoolean()) {
                commit.invoke(workerTask);
            }
            return sleep.pause(delay);
        };
    }

    private AbstractConfig workerConfig() throws ReflectiveOperationException {
        return (AbstractConfig) ConnectField.WORKER_CONFIG.of(workerTask);
    }

    private Object offsetStore() throws ReflectiveOperationException {
        return ConnectField.BACKING_STORE.of(context.offsetStorageReader());
    }

    long offsetFlushIntervalMillis() throws ReflectiveOperationException {
        return workerConfig().getLong(FLUSH_INTERVAL);
    }

    /** Empty with transactions, which store their own offsets, and if the user has chosen the worker's interval. */
    Optional<EarlyOffsets> earlyOffsets() throws ReflectiveOperationException {
        AbstractConfig config = workerConfig();
        if (transactionalOffsetsTopic().isPresent() || config.originals().containsKey(FLUSH_INTERVAL)) {
            return Optional.empty();
        }
        return PrivateMethods.commitOffsets(workerTask).map(commit -> new EarlyOffsets(commit, System::nanoTime));
    }

    /** The worker's {@code topic.creation.enable}. */
    boolean mayCreateTopics() throws ReflectiveOperationException {
        return (Boolean) PrivateMethods.call(workerConfig(), "topicCreationEnable");
    }

    AbstractConfig producerConfig() throws ReflectiveOperationException {
        return (AbstractConfig) ConnectField.PRODUCER_CONFIG.of(producer());
    }

    /**
     * Whether the producer must stop at a failed write. A transaction fails as a whole, and closing its producer would leave it
     * open for consumers to wait on. With {@code errors.tolerance=all}, the user has chosen to skip the record.
     */
    boolean needsFailStop(ConnectorSettings settings) throws ReflectiveOperationException {
        return transactionalOffsetsTopic().isEmpty() && !settings.toleratesErrors();
    }

    /** The offsets topic, if the task's own producer writes the offsets, as it does with exactly-once; otherwise empty. */
    Optional<String> transactionalOffsetsTopic() throws ReflectiveOperationException {
        return producerConfig().getString(ProducerConfig.TRANSACTIONAL_ID_CONFIG) == null
                ? Optional.empty()
                : Optional.of((String) PrivateMethods.call(offsetStore(), "primaryOffsetsTopic"));
    }
}
