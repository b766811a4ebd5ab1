package io.outboxcdc.router.internal.tuning;

import io.debezium.connector.base.ChangeEventQueueMetrics;
import io.debezium.pipeline.ChangeEventSourceCoordinator;
import io.debezium.pipeline.source.spi.EventMetadataProvider;
import io.debezium.pipeline.spi.ChangeEventCreator;
import io.outboxcdc.router.internal.PrivateFields;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Optional;

/** Installs cheaper versions of two of Debezium's collaborators. The stream is correct with either, so it may already run. */
public final class StreamTuning {

    private static final Logger LOG = LoggerFactory.getLogger(StreamTuning.class);

    private StreamTuning() {}

    /** Returns a pacer for the stream's queue; empty, with a warning, if this Debezium version has other internals. */
    public static Optional<BacklogPacer> apply(ChangeEventSourceCoordinator<?, ?> coordinator, int maxBatchSize) {
        try {
            Object dispatcher = PrivateFields.read(coordinator, "eventDispatcher");
            PrivateFields.field(dispatcher, "changeEventCreator")
                    .set(dispatcher, (ChangeEventCreator) RowSizedEvent::new);
            for (String name : List.of("commonEventMeter", "streamingMeter")) {
                Object meter = PrivateFields.read(coordinator, "streamingMetrics", name);
                EventMetadataProvider exact = (EventMetadataProvider) PrivateFields.read(meter, "metadataProvider");
                PrivateFields.field(meter, "metadataProvider").set(meter, new SampledMetadata(exact, System::nanoTime));
            }
            ChangeEventQueueMetrics queue = (ChangeEventQueueMetrics) PrivateFields.read(dispatcher, "queue");
            return Optional.of(new BacklogPacer(queue, maxBatchSize, System::currentTimeMillis));
        } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
            LOG.warn(
                    "Cannot tune this Debezium version ({}). Delivery is unaffected, but throughput is lower.",
                    e.toString());
            return Optional.empty();
        }
    }
}
