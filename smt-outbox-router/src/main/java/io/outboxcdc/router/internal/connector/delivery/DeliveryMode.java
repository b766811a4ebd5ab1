package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.sql.internal.task.OffsetKey;
import org.apache.kafka.connect.source.SourceTask;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.Map;

/** Tells how the worker runs a task. The connector's configuration does not, because the worker's setting decides. */
public final class DeliveryMode {

    private static final Logger LOG = LoggerFactory.getLogger(DeliveryMode.class);

    private DeliveryMode() {}

    /**
     * The offset entries from which tools read the delivery mode and the offset flush interval. Unknown values are omitted. Call
     * it before {@link DeliveryGuard#install} replaces the producer.
     */
    public static Map<String, Object> offsetLabels(SourceTask task, SourceTaskContext context) {
        Map<String, Object> labels = new HashMap<>();
        try {
            WorkerTaskAccess worker = WorkerTaskAccess.of(task, context);
            OffsetKey.EXACTLY_ONCE.put(
                    labels, worker.transactionalOffsetsTopic().isPresent());
            OffsetKey.FLUSH_INTERVAL.put(labels, worker.offsetFlushIntervalMillis());
        } catch (ReflectiveOperationException | RuntimeException e) {
            LOG.info("Cannot read the worker's settings ({}), so monitoring has to assume them.", e.toString());
        }
        return labels;
    }
}
