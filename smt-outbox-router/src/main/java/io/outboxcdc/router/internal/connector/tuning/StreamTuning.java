package io.outboxcdc.router.internal.connector.tuning;

import io.debezium.config.CommonConnectorConfig;
import io.debezium.config.Configuration;
import io.debezium.connector.base.ChangeEventQueue;
import io.debezium.jdbc.JdbcConnection;
import io.debezium.pipeline.ChangeEventSourceCoordinator;
import io.debezium.pipeline.DataChangeEvent;
import io.debezium.pipeline.source.spi.EventMetadataProvider;
import io.debezium.pipeline.spi.ChangeEventCreator;
import io.outboxcdc.router.internal.upstream.DebeziumField;
import org.apache.kafka.connect.source.SourceRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongUnaryOperator;

/**
 * Replaces some of Debezium's internal objects with cheaper versions. The stream is correct with either version, so they can be
 * replaced while it runs.
 */
public final class StreamTuning {

    private static final Logger LOG = LoggerFactory.getLogger(StreamTuning.class);

    private final BacklogPacer pacer;
    private final QueuePoller poller;
    private final ChangeEventSourceCoordinator<?, ?> coordinator;
    private final Optional<JdbcConnection> replication;
    private final HeapShare heap;
    private boolean readerTuned;

    private StreamTuning(
            ChangeEventSourceCoordinator<?, ?> coordinator,
            Optional<JdbcConnection> replication,
            Configuration config,
            HeapShare heap)
            throws ReflectiveOperationException {
        this.coordinator = coordinator;
        this.replication = replication;
        this.heap = heap;
        LongUnaryOperator weight = heap::weigh;
        Object dispatcher = DebeziumField.EVENT_DISPATCHER.of(coordinator);
        DebeziumField.EVENT_CREATOR.set(dispatcher, (ChangeEventCreator) record -> new RowSizedEvent(record, weight));
        Object metrics = DebeziumField.STREAMING_METRICS.of(coordinator);
        sample(DebeziumField.EVENT_METER.of(metrics), DebeziumField.EVENT_METADATA);
        sample(DebeziumField.STREAMING_METER.of(metrics), DebeziumField.STREAMING_METADATA);
        @SuppressWarnings("unchecked") // as Debezium declares it
        ChangeEventQueue<DataChangeEvent> queue =
                (ChangeEventQueue<DataChangeEvent>) DebeziumField.QUEUE.of(dispatcher);
        pacer = new BacklogPacer(
                queue, config.getInteger(CommonConnectorConfig.MAX_BATCH_SIZE), System::currentTimeMillis);
        poller = new QueuePoller(queue, Duration.ofMillis(config.getLong(CommonConnectorConfig.POLL_INTERVAL_MS)));
    }

    private static void sample(Object meter, DebeziumField metadata) throws ReflectiveOperationException {
        metadata.set(meter, new SampledMetadata((EventMetadataProvider) metadata.of(meter), System::nanoTime));
    }

    /** Empty, with a warning, if this Debezium version has other internals. */
    public static Optional<StreamTuning> apply(
            ChangeEventSourceCoordinator<?, ?> coordinator,
            Optional<JdbcConnection> replication,
            Configuration config) {
        HeapShare heap = HeapShare.open(config.getLong(CommonConnectorConfig.MAX_QUEUE_SIZE_IN_BYTES));
        try {
            return Optional.of(new StreamTuning(coordinator, replication, config, heap));
        } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
            heap.close();
            warn(e);
            return Optional.empty();
        }
    }

    /** Replaces Debezium's poll. Returns within half a second. */
    public List<SourceRecord> poll() throws InterruptedException {
        pacer.beforePoll();
        List<SourceRecord> records = poller.poll();
        pacer.polled(records);
        if (!readerTuned && replication.isPresent()) {
            tuneReader();
        }
        return records;
    }

    /** Leaves this task's share of the heap to the others. */
    public void stop() {
        heap.close();
    }

    /** Installs {@link SocketWait} if Debezium's reader exists yet. Debezium creates it on another thread, after any snapshot. */
    private void tuneReader() {
        try {
            Object source =
                    DebeziumField.STREAMING_SOURCE.in(coordinator.getClass()).get(coordinator);
            if (source != null) {
                readerTuned = true;
                SocketWait.install(source, replication.orElseThrow());
            }
        } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
            readerTuned = true;
            warn(e);
        }
    }

    static void warn(Throwable cause) {
        LOG.warn("Cannot tune this Debezium version ({}). Delivery is unaffected, but slower.", cause.toString());
    }
}
