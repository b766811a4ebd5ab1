package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.router.internal.connector.ConnectorSettings;
import io.outboxcdc.router.internal.upstream.ConnectField;
import io.outboxcdc.router.internal.upstream.QueueOwner;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.connect.source.SourceTask;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.jspecify.annotations.Nullable;

import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Optional;

/**
 * The part of the {@link DeliveryGuard} that keeps the order, for the tasks of Debezium's own connector classes. It also shows the
 * task to {@link StockTopics}.
 */
public final class OrderGuard implements InvocationHandler {

    /** Reads a task's queue, which can be in a private field. */
    public interface QueueSource {
        Object get() throws ReflectiveOperationException;
    }

    private final Producer<?, ?> producer;
    private final FailStop failStop;

    private OrderGuard(Producer<?, ?> producer) {
        this.producer = producer;
        failStop = FailStop.atFailedWrite(producer);
    }

    /** Wraps the producer of the task that owns a Debezium queue. If a worker prevents that, the task fails unless it opts out. */
    public static void require(QueueSource queue, ConnectorSettings settings) {
        // Only a worker adds this setting. Debezium's engine has no producer.
        if (settings.all().containsKey("task.class")) {
            install(queue, settings).ifPresent(failure -> GuardOption.failUnlessWaived(settings, failure));
        }
    }

    /** Returns what prevented it. Does nothing if the task has a guard. */
    @SuppressWarnings("unchecked") // the proxy stands for a producer of that type
    private static Optional<Exception> install(QueueSource queue, ConnectorSettings settings) {
        try {
            SourceTask task = QueueOwner.of(queue.get());
            SourceTaskContext context = (SourceTaskContext) ConnectField.TASK_CONTEXT.of(task);
            // OutboxConnector's task installs the whole guard itself.
            if (!task.getClass().getName().startsWith("io.debezium.")) {
                return Optional.empty();
            }
            WorkerTaskAccess worker = WorkerTaskAccess.of(task, context);
            Producer<?, ?> producer = worker.producer();
            if (Proxy.isProxyClass(producer.getClass())) {
                return Optional.empty();
            }
            RequestsInFlight.requireOne(worker.producerConfig());
            // It reads the producer's settings, which the wrapper hides.
            StockTopics.register(worker, settings);
            if (worker.needsFailStop(settings)) {
                worker.replaceProducer((Producer<byte[], byte[]>) Proxy.newProxyInstance(
                        Producer.class.getClassLoader(), new Class<?>[] {Producer.class}, new OrderGuard(producer)));
            }
            return Optional.empty();
        } catch (ReflectiveOperationException
                | InaccessibleObjectException
                | SecurityException
                | ClassCastException
                | IllegalArgumentException
                | IllegalStateException e) {
            return Optional.of(e);
        }
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        if (method.getName().equals("send") && arguments.length == 2) {
            failStop.throwIfStopped();
            arguments[1] = failStop.watch(producer, (Callback) arguments[1]);
        }
        try {
            return method.invoke(producer, arguments);
        } catch (InvocationTargetException e) {
            failStop.throwIfStopped();
            throw e.getTargetException();
        }
    }
}
