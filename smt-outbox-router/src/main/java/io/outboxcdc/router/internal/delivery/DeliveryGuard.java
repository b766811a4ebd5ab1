package io.outboxcdc.router.internal.delivery;

import io.outboxcdc.router.internal.output.GuardedChain;
import io.outboxcdc.router.internal.output.OutputLimits;
import io.outboxcdc.router.internal.topic.KafkaTopicCatalog;
import io.outboxcdc.router.internal.topic.TopicCatalog;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.connect.source.SourceTask;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.lang.reflect.InaccessibleObjectException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Watches the Kafka side of one task, until Connect closes the task's producer. */
public final class DeliveryGuard {

    private static final Logger LOG = LoggerFactory.getLogger(DeliveryGuard.class);
    private static final int ADMIN_TIMEOUT_MILLIS = 10_000;

    private final PendingWrites pending = new PendingWrites();
    private final Admin admin;
    private final TopicCatalog catalog;
    private final GuardedProducer producer;
    private final ScheduledExecutorService watchdog;
    private Optional<GuardedChain> chain = Optional.empty();

    private DeliveryGuard(Producer<byte[], byte[]> original, AbstractConfig config, Optional<String> offsetsTopic) {
        String name = config.getString(ProducerConfig.CLIENT_ID_CONFIG) + "-guard";
        // The producer's settings reach the same cluster as the same principal.
        Map<String, Object> settings = new HashMap<>(config.originals());
        settings.put(AdminClientConfig.CLIENT_ID_CONFIG, name);
        settings.put(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, ADMIN_TIMEOUT_MILLIS);
        settings.put(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, ADMIN_TIMEOUT_MILLIS);
        admin = Admin.create(settings);
        catalog = new KafkaTopicCatalog(admin);
        BatchLimit batchLimit = new BatchLimit(config.getInt(ProducerConfig.BATCH_SIZE_CONFIG), catalog);
        producer = new GuardedProducer(original, pending, batchLimit, offsetsTopic);
        watchdog = Executors.newSingleThreadScheduledExecutor(work -> {
            Thread thread = new Thread(work, name);
            thread.setDaemon(true);
            return thread;
        });
    }

    /** In a runtime whose producer is inaccessible, throws if {@link GuardOption} requires the guard, and otherwise returns empty. */
    public static Optional<DeliveryGuard> install(
            SourceTask task, SourceTaskContext context, Map<String, String> settings) {
        boolean required = GuardOption.isRequired(settings);
        DeliveryGuard guard = null;
        try {
            WorkerTaskAccess worker = WorkerTaskAccess.of(task, context);
            Optional<String> offsetsTopic = worker.transactionalOffsetsTopic();
            guard = new DeliveryGuard(worker.producer(), worker.producerConfig(), offsetsTopic);
            guard.watch(offsetsTopic);
            OutputLimits limits = new OutputLimits(
                    worker.producerConfig().getInt(ProducerConfig.MAX_REQUEST_SIZE_CONFIG),
                    GuardOption.maxRejections(settings));
            worker.replaceProducer(guard.producer.proxy(guard::close));
            guard.chain = ChainInstaller.install(worker, settings, limits);
            return Optional.of(guard);
        } catch (ReflectiveOperationException
                | InaccessibleObjectException
                | SecurityException
                | ClassCastException
                | IllegalArgumentException
                | IllegalStateException e) {
            if (guard != null) {
                guard.close();
            }
            if (required) {
                throw new DeliveryException(
                        "DELIVERY_GUARD_UNAVAILABLE: Cannot access the task's producer in this runtime (" + e
                                + "). Use Apache Kafka Connect 3.7 to 4.3. To run without stall detection instead, set the Kafka feature"
                                + " transaction.version=1 and the connector option " + GuardOption.NAME + "=false.");
            }
            LOG.warn(
                    "Cannot access the task's producer in this runtime ({}). Stalled topics and topic limits are not detected,"
                            + " and exactly-once needs the Kafka feature transaction.version=1.",
                    e.toString());
            return Optional.empty();
        }
    }

    /** The entry that tells tools, in every offset, whether the task that wrote it had the guard. */
    public static Map<String, Object> offsetLabel(boolean installed) {
        return Map.of("delivery_guard", installed);
    }

    /** Throws if a write has stalled or a conversion has failed, and lets the router on this thread see the cluster's topics. */
    public void beforePoll() {
        producer.throwIfStalled();
        chain.ifPresent(GuardedChain::throwIfFailed);
        TopicCatalog.bind(catalog);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // close() cancels it
    private void watch(Optional<String> offsetsTopic) {
        offsetsTopic.ifPresent(topic -> watchdog.execute(() -> OffsetsCompaction.enable(admin, topic)));
        StallDetector detector = new StallDetector(pending, topics -> TopicHealth.read(admin, topics));
        long interval = StallDetector.INTERVAL.toMillis();
        watchdog.scheduleWithFixedDelay(
                () -> detector.check().ifPresent(producer::fail), interval, interval, TimeUnit.MILLISECONDS);
    }

    private void close() {
        TopicCatalog.unbind();
        watchdog.shutdownNow();
        admin.close(Duration.ZERO);
    }
}
