package io.outboxcdc.router.internal.connector.tuning;

import io.debezium.config.CommonConnectorConfig;
import io.debezium.config.Configuration;
import io.debezium.connector.base.ChangeEventQueue;
import io.debezium.pipeline.DataChangeEvent;
import io.debezium.pipeline.source.spi.EventMetadataProvider;
import io.debezium.pipeline.spi.ChangeEventCreator;
import io.outboxcdc.router.internal.connector.delivery.DisabledSafeguards;
import io.outboxcdc.router.internal.upstream.DebeziumField;
import io.outboxcdc.sql.internal.task.Safeguard;
import org.apache.kafka.connect.source.SourceRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongUnaryOperator;

/**
 * Replaces some of Debezium's internal objects with cheaper versions. The stream is correct with either version, so they can be
 * replaced while it runs. A replacement that fails is reported, and does not affect the others.
 */
public final class StreamTuning {

    private static final Logger LOG = LoggerFactory.getLogger(StreamTuning.class);

    /** Marks settings whose poll interval is not the user's. */
    private static final String PACED = "internal.outbox.poll.paced";

    /** For Debezium's own polling, which remains where a replacement fails. */
    private static final String UNTUNED_INTERVAL_MILLIS = "20";

    /** Without transactions a batch is cheap, and waiting for more events only delays them. */
    private static final Duration AT_LEAST_ONCE_INTERVAL = Duration.ofMillis(3);

    /** A poll of Debezium's queue. */
    @FunctionalInterface
    public interface Poll {
        List<SourceRecord> records() throws InterruptedException;
    }

    @FunctionalInterface
    private interface Step {
        void apply() throws ReflectiveOperationException;
    }

    private final Object coordinator;
    private final HeapShare heap;
    private Optional<BacklogPacer> pacer = Optional.empty();
    private Optional<QueuePoller> poller = Optional.empty();

    /** {@code atLeastOnce} is whether the task is known to write to Kafka without transactions. */
    public StreamTuning(Object coordinator, Configuration config, boolean atLeastOnce, DisabledSafeguards disabled) {
        this.coordinator = coordinator;
        heap = HeapShare.open(config.getLong(CommonConnectorConfig.MAX_QUEUE_SIZE_IN_BYTES));
        int batchSize = config.getInteger(CommonConnectorConfig.MAX_BATCH_SIZE);
        failureOf(this::limitHeap).ifPresent(cause -> disabled.add(Safeguard.HEAP_LIMIT, cause.toString()));
        tune("gauges", this::sampleGauges);
        tune("batches", () -> pacer = Optional.of(new BacklogPacer(queue(), batchSize, System::currentTimeMillis)));
        tune("polling", () -> poller = Optional.of(new QueuePoller(queue(), pause(config, atLeastOnce))));
    }

    static BatchPause pause(Configuration config, boolean atLeastOnce) {
        if (!config.getBoolean(PACED, false)) {
            long millis = config.getLong(CommonConnectorConfig.POLL_INTERVAL_MS);
            return BatchPause.ofInterval(Duration.ofMillis(Math.min(millis, QueuePoller.MAX_WAIT.toMillis())));
        }
        return atLeastOnce ? BatchPause.ofInterval(AT_LEAST_ONCE_INTERVAL) : new TransactionPause();
    }

    /** Completes a task's settings with an interval and a limit on the queue's bytes, unless the user has chosen them. */
    public static void addDefaults(Map<String, String> settings) {
        // Without a limit, Debezium does not weigh its records, and so the task's share of the heap would not apply.
        settings.putIfAbsent(
                CommonConnectorConfig.MAX_QUEUE_SIZE_IN_BYTES.name(), Long.toString(HeapShare.ofAllQueues()));
        if (settings.putIfAbsent(CommonConnectorConfig.POLL_INTERVAL_MS.name(), UNTUNED_INTERVAL_MILLIS) == null) {
            settings.put(PACED, "true");
        }
    }

    /** Replaces Debezium's poll, and then returns within half a second. */
    public List<SourceRecord> poll(Poll debezium) throws InterruptedException {
        if (pacer.isPresent()) {
            pacer.get().beforePoll();
        }
        List<SourceRecord> records = poller.isPresent() ? poller.get().poll() : debezium.records();
        pacer.ifPresent(present -> present.polled(records));
        return records;
    }

    /** Leaves this task's share of the heap to the others. */
    public void stop() {
        heap.close();
    }

    private void limitHeap() throws ReflectiveOperationException {
        LongUnaryOperator weight = heap::weigh;
        ChangeEventCreator creator = record -> new RowSizedEvent(record, weight);
        DebeziumField.EVENT_CREATOR.set(DebeziumField.EVENT_DISPATCHER.of(coordinator), creator);
    }

    private void sampleGauges() throws ReflectiveOperationException {
        Object metrics = DebeziumField.STREAMING_METRICS.of(coordinator);
        sample(DebeziumField.EVENT_METER.of(metrics), DebeziumField.EVENT_METADATA);
        sample(DebeziumField.STREAMING_METER.of(metrics), DebeziumField.STREAMING_METADATA);
    }

    private static void sample(Object meter, DebeziumField metadata) throws ReflectiveOperationException {
        metadata.set(meter, new SampledMetadata((EventMetadataProvider) metadata.of(meter), System::nanoTime));
    }

    @SuppressWarnings("unchecked") // as Debezium declares it
    private ChangeEventQueue<DataChangeEvent> queue() throws ReflectiveOperationException {
        return (ChangeEventQueue<DataChangeEvent>)
                DebeziumField.QUEUE.of(DebeziumField.EVENT_DISPATCHER.of(coordinator));
    }

    private static void tune(String part, Step step) {
        failureOf(step).ifPresent(cause -> warn(part, cause));
    }

    private static Optional<Throwable> failureOf(Step step) {
        try {
            step.apply();
            return Optional.empty();
        } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
            return Optional.of(e);
        }
    }

    static void warn(String part, Throwable cause) {
        LOG.warn(
                "Cannot tune this Debezium version's {} ({}). The task is slower as a result.", part, cause.toString());
    }
}
