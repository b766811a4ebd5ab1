package io.outboxcdc.router.internal.delivery;

import org.apache.kafka.connect.source.SourceTask;
import org.apache.kafka.connect.source.SourceTaskContext;

/** Tells how the worker runs a task. The connector's configuration does not, because the worker's setting decides. */
public final class DeliveryMode {

    private DeliveryMode() {}

    /** False if unknown. To be called before {@link DeliveryGuard#install} replaces the producer. */
    public static boolean isExactlyOnce(SourceTask task, SourceTaskContext context) {
        try {
            return WorkerTaskAccess.of(task, context)
                    .transactionalOffsetsTopic()
                    .isPresent();
        } catch (ReflectiveOperationException | RuntimeException e) {
            return false;
        }
    }
}
