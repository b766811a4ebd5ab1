package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.router.internal.connector.offset.EngineOffsets;
import io.outboxcdc.router.internal.upstream.ConnectField;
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
import java.util.Map;

/** The part of the {@link DeliveryGuard} that keeps the order, for the task of Debezium's MySQL or MariaDB connector. */
public final class OrderGuard implements InvocationHandler {

    private final Producer<?, ?> producer;
    private final FailStop failStop;

    private OrderGuard(Producer<?, ?> producer) {
        this.producer = producer;
        failStop = FailStop.atFailedWrite(producer);
    }

    /** Wraps the task's producer, unless an earlier start of the same task has. */
    @SuppressWarnings("unchecked") // the proxy stands for a producer of that type
    public static void install(SourceTask task, Map<String, String> settings) {
        try {
            SourceTaskContext context = (SourceTaskContext) ConnectField.TASK_CONTEXT.of(task);
            if (EngineOffsets.of(context).isPresent()) {
                return;
            }
            WorkerTaskAccess worker = WorkerTaskAccess.of(task, context);
            Producer<?, ?> producer = worker.producer();
            if (Proxy.isProxyClass(producer.getClass())) {
                return;
            }
            RequestsInFlight.requireOne(worker.producerConfig());
            if (worker.needsFailStop(settings)) {
                worker.replaceProducer((Producer<byte[], byte[]>) Proxy.newProxyInstance(
                        Producer.class.getClassLoader(), new Class<?>[] {Producer.class}, new OrderGuard(producer)));
            }
        } catch (ReflectiveOperationException
                | InaccessibleObjectException
                | SecurityException
                | ClassCastException
                | IllegalArgumentException
                | IllegalStateException e) {
            GuardOption.failUnlessWaived(settings, e);
        }
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        if (method.getName().equals("send") && arguments.length == 2) {
            failStop.throwIfStopped();
            arguments[1] = failStop.watch((Callback) arguments[1]);
        }
        try {
            return method.invoke(producer, arguments);
        } catch (InvocationTargetException e) {
            failStop.throwIfStopped();
            throw e.getTargetException();
        }
    }
}
