package io.outboxcdc.router.internal.connector.tuning;

import io.debezium.config.Configuration;
import io.debezium.pipeline.source.spi.EventMetadataProvider;
import io.debezium.service.spi.ServiceRegistry;
import io.outboxcdc.router.internal.connector.delivery.DisabledSafeguards;
import io.outboxcdc.router.internal.upstream.DebeziumField;
import io.outboxcdc.sql.internal.task.Safeguard;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Map;

import static io.debezium.config.CommonConnectorConfig.MAX_BATCH_SIZE;
import static io.debezium.config.CommonConnectorConfig.MAX_QUEUE_SIZE_IN_BYTES;
import static io.debezium.config.CommonConnectorConfig.POLL_INTERVAL_MS;

/**
 * Gives one start of Debezium a {@link BatchQueue}. Before Debezium 3.6, or if the user has chosen a queue provider, Debezium polls
 * its own queue, under a fixed limit on its bytes.
 */
public final class StreamTuning {

    private static final Logger LOG = LoggerFactory.getLogger(StreamTuning.class);

    /** Marks settings whose poll interval is not the user's. */
    private static final String PACED = "internal.outbox.poll.paced";

    /** For Debezium's own polling. */
    private static final String UNTUNED_INTERVAL_MILLIS = "20";

    /** Without transactions a batch is cheap, and waiting for more events only delays them. */
    private static final Duration AT_LEAST_ONCE_INTERVAL = Duration.ofMillis(3);

    /** A poll of Debezium's queue. */
    @FunctionalInterface
    public interface Poll {
        List<SourceRecord> records() throws InterruptedException;
    }

    private final Configuration config;
    private final HeapShare heap = HeapShare.open();
    private final @Nullable BatchQueue queue;

    /** {@code atLeastOnce} is whether the task is known to write to Kafka without transactions. */
    public StreamTuning(Configuration config, boolean atLeastOnce) {
        this.config = config;
        queue = acceptsQueue(config) ? new BatchQueue(config, heap, pause(config, atLeastOnce)) : null;
    }

    private static boolean acceptsQueue(Configuration config) {
        try {
            Class.forName("io.debezium.connector.base.QueueProviderService");
            return config.getString("queue.provider.type", "memory").equalsIgnoreCase("memory");
        } catch (ClassNotFoundException e) {
            return false;
        }
    }

    /** Completes a task's settings if the user has not chosen an interval. */
    public static void addDefaults(Map<String, String> settings) {
        if (settings.putIfAbsent(POLL_INTERVAL_MS.name(), UNTUNED_INTERVAL_MILLIS) == null) {
            settings.put(PACED, "true");
        }
    }

    static BatchPause pause(Configuration config, boolean atLeastOnce) {
        if (!config.getBoolean(PACED, false)) {
            return BatchPause.ofInterval(Duration.ofMillis(intervalMillis(config)));
        }
        return atLeastOnce ? BatchPause.ofInterval(AT_LEAST_ONCE_INTERVAL) : new TransactionPause();
    }

    private static long intervalMillis(Configuration config) {
        return Math.min(config.getLong(POLL_INTERVAL_MS), BatchPause.MAX_WAIT.toMillis());
    }

    /** The settings to start Debezium with. Their limits are not the user's. */
    public Configuration debeziumSettings() {
        Configuration.Builder settings = config.edit().with(POLL_INTERVAL_MS, intervalMillis(config));
        if (queue != null) {
            // The queue applies both limits itself.
            return settings.with(MAX_BATCH_SIZE, 1)
                    .with(MAX_QUEUE_SIZE_IN_BYTES, 0)
                    .build();
        }
        long chosen = config.getLong(MAX_QUEUE_SIZE_IN_BYTES);
        long limit = chosen > 0 ? Math.min(chosen, heap.fixedBytes()) : heap.fixedBytes();
        return settings.with(MAX_QUEUE_SIZE_IN_BYTES, limit).build();
    }

    /** Call it after Debezium has registered its own services. */
    public void register(ServiceRegistry services) {
        if (queue != null) {
            queue.register(services);
        }
    }

    /** Call it when Debezium has started. */
    public void started(Object coordinator, DisabledSafeguards disabled) {
        if (queue != null && !queue.isUsed()) {
            disabled.add(Safeguard.HEAP_LIMIT, "Debezium has ignored the task's queue provider");
        }
        try {
            Object metrics = DebeziumField.STREAMING_METRICS.of(coordinator);
            sample(DebeziumField.STREAMING_METER.of(metrics), DebeziumField.STREAMING_METADATA);
            sample(DebeziumField.EVENT_METER.of(metrics), DebeziumField.EVENT_METADATA);
        } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
            LOG.warn("Cannot tune this Debezium version's gauges ({}). The task is slower as a result.", e.toString());
        }
    }

    private static void sample(Object meter, DebeziumField metadata) throws ReflectiveOperationException {
        metadata.set(meter, new SampledMetadata((EventMetadataProvider) metadata.of(meter), System::nanoTime));
    }

    /** Returns the next batch within half a second. */
    public List<SourceRecord> poll(Poll debezium) throws InterruptedException {
        return queue != null && queue.isUsed() ? queue.nextBatch(debezium) : debezium.records();
    }

    /** Leaves this task's share of the heap to the others. */
    public void stop() {
        heap.close();
    }
}
