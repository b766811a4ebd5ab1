package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.router.internal.connector.DaemonThreads;
import io.outboxcdc.router.internal.connector.acks.KafkaLogs;
import io.outboxcdc.router.internal.connector.acks.LossDetector;
import io.outboxcdc.router.internal.connector.output.GuardedChain;
import io.outboxcdc.router.internal.connector.output.OutageWait;
import io.outboxcdc.router.internal.connector.output.OutputLimits;
import io.outboxcdc.router.internal.connector.output.RejectionHistory;
import io.outboxcdc.router.internal.link.RejectedException;
import io.outboxcdc.router.internal.smt.topic.TopicCatalog;
import io.outboxcdc.sql.internal.task.Safeguard;
import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.lang.reflect.InaccessibleObjectException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Watches the Kafka side of one task. {@link #install} uses reflection to wrap Connect's producer and transform chain, and starts a
 * <em>watchdog</em> for the background checks. Connect closes the guard with the producer, also after a failed start.
 *
 * <p>The task's thread calls it. Any thread may call {@link #answeredWrites} and close it. The watchdog uses only final fields.
 */
public final class DeliveryGuard {

    private static final Logger LOG = LoggerFactory.getLogger(DeliveryGuard.class);
    private static final int ADMIN_TIMEOUT_MILLIS = 10_000;
    private static final long RELEASE_MILLIS = 250;

    /** The open guards of this worker, whose tasks share the heap for their batches. */
    private static final Set<DeliveryGuard> OPEN_GUARDS = ConcurrentHashMap.newKeySet();

    private final Map<String, String> settings;
    private final DisabledSafeguards disabled;
    private final Optional<String> offsetsTopic; // present only with transactions
    private final AbstractConfig producerConfig;
    private final Admin admin;
    private final KafkaTopicCatalog catalog;
    private final Optional<LossDetector> losses;
    private final GuardedProducer producer;
    private final ScheduledExecutorService watchdog;
    private final Optional<PromptFlush> promptFlush;

    // installOutput sets these once, where the runtime allows it.
    private Optional<GuardedChain> chain = Optional.empty();
    private Optional<OutageWait> outageWait = Optional.empty();

    private DeliveryGuard(WorkerTaskAccess worker, Map<String, String> settings, DisabledSafeguards disabled)
            throws ReflectiveOperationException {
        this.settings = settings;
        this.disabled = disabled;
        offsetsTopic = worker.transactionalOffsetsTopic();
        producerConfig = worker.producerConfig();
        Producer<byte[], byte[]> original = worker.producer();
        String name = producerConfig.getString(ProducerConfig.CLIENT_ID_CONFIG) + "-guard";
        // The producer's settings reach the same cluster as the same principal.
        Map<String, Object> adminSettings = new HashMap<>(producerConfig.originals());
        adminSettings.put(AdminClientConfig.CLIENT_ID_CONFIG, name);
        adminSettings.put(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, ADMIN_TIMEOUT_MILLIS);
        adminSettings.put(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, ADMIN_TIMEOUT_MILLIS);
        admin = Admin.create(adminSettings);
        catalog = new KafkaTopicCatalog(admin);
        // With fewer acks, an acknowledged record can be past the end that Kafka reports.
        losses = Set.of("all", "-1").contains(producerConfig.getString(ProducerConfig.ACKS_CONFIG))
                ? Optional.of(new LossDetector(new KafkaLogs(admin, adminSettings)))
                : Optional.empty();
        BatchLimit batchLimit = new BatchLimit(producerConfig.getInt(ProducerConfig.BATCH_SIZE_CONFIG), catalog);
        PartitionGrouping grouping = PartitionGrouping.of(producerConfig, settings, catalog, OPEN_GUARDS::size);
        producer = new GuardedProducer(original, batchLimit, grouping, offsetsTopic, losses);
        DaemonThreads threads = new DaemonThreads(name);
        // Without transactions, the watchdog also sends records, which can block until its second thread sees a stall.
        watchdog = Executors.newScheduledThreadPool(isTransactional() ? 1 : 2, threads);
        promptFlush = !isTransactional() && PromptFlush.isNeeded(producerConfig)
                ? Optional.of(new PromptFlush(original::flush, threads))
                : Optional.empty();
    }

    /**
     * Installs the producer's wrapper, and then the parts of {@link #installOutput}. If this runtime prevents one and {@link
     * GuardOption} requires the guard, it throws. Otherwise it reports what is off. Empty if the producer is inaccessible.
     */
    public static Optional<DeliveryGuard> install(
            SourceTask task,
            SourceTaskContext context,
            Map<String, String> settings,
            RejectionHistory history,
            DisabledSafeguards disabled) {
        boolean required = GuardOption.isRequired(settings);
        DeliveryGuard guard = null;
        try {
            WorkerTaskAccess worker = WorkerTaskAccess.of(task, context);
            guard = new DeliveryGuard(worker, settings, disabled);
            OPEN_GUARDS.add(guard);
            guard.startWatchdog();
            worker.replaceProducer(guard.producer.proxy(guard::close));
            // From here on Connect closes the guard, so the DeliveryException of the next call needs no cleanup.
            guard.installOutput(worker, history);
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
                        TaskCode.DELIVERY_GUARD_UNAVAILABLE,
                        "Cannot access the task's producer in this runtime (" + e
                                + "). Use Apache Kafka Connect 3.7 to 4.4. To run without stall detection instead, set the Kafka feature"
                                + " transaction.version=1 and the connector option " + GuardOption.NAME + "=false.");
            }
            LOG.warn(
                    "Cannot access the task's producer in this runtime ({}). Stalled topics and topic limits are not detected,"
                            + " and exactly-once needs the Kafka feature transaction.version=1.",
                    e.toString());
            return Optional.empty();
        }
    }

    /** Throws if a write has stalled or was lost, or a conversion has failed. */
    public void beforePoll() {
        losses.ifPresent(LossDetector::throwIfLost);
        producer.beforePoll();
        promptFlush.ifPresent(PromptFlush::request);
        chain.ifPresent(GuardedChain::throwIfFailed);
        catalog.refreshAhead();
        if (catalog.wasDenied()) {
            disabled.add(Safeguard.TOPIC_LIMITS, "Kafka denies access");
        }
    }

    /** Returns an event as Connect is to send it, or null if a later transform drops it. */
    public @Nullable SourceRecord finishEvent(SourceRecord event, boolean schemaIsInferred) throws RejectedException {
        SourceRecord sent = chain.isPresent() ? chain.get().finishEvent(event, schemaIsInferred) : event;
        if (sent != null) {
            catalog.awaitCreatable(sent.topic());
        }
        return sent;
    }

    /** Returns a dead letter as Connect is to send it. */
    public SourceRecord finishLetter(SourceRecord letter) {
        SourceRecord sent = chain.isPresent() ? chain.get().finishLetter(letter) : letter;
        catalog.awaitCreatable(sent.topic());
        return sent;
    }

    /** How many writes Kafka has answered. */
    public long answeredWrites() {
        return producer.pending().answered();
    }

    public TopicCatalog topics() {
        return catalog;
    }

    public Optional<LossDetector> losses() {
        return losses;
    }

    public boolean isTransactional() {
        return offsetsTopic.isPresent();
    }

    public Optional<OutageWait> outageWait() {
        return outageWait;
    }

    /** Runs the action on the task's thread before each Kafka transaction commits. */
    public void beforeCommit(Runnable action) {
        producer.beforeCommit(action);
    }

    /** Installs the wait that suspends the task during an outage, and the chain that checks each record before it is sent. */
    private void installOutput(WorkerTaskAccess worker, RejectionHistory history) {
        try {
            outageWait = Optional.of(worker.outageWait(isTransactional()));
            catalog.beforeCreation(TopicCreationWait.of(admin, settings, outageWait.get())::await);
        } catch (ReflectiveOperationException | RuntimeException e) {
            failOrDisable(Safeguard.OUTAGE_WAIT, e);
        }
        // The producer rejects a record that exceeds either of these limits.
        int maxBytes = (int) Math.min(
                producerConfig.getInt(ProducerConfig.MAX_REQUEST_SIZE_CONFIG),
                producerConfig.getLong(ProducerConfig.BUFFER_MEMORY_CONFIG));
        OutputLimits limits = new OutputLimits(maxBytes, GuardOption.maxRejections(settings), catalog);
        OutageWait neverRetry = delay -> false;
        try {
            chain = ChainInstaller.install(
                    worker,
                    settings.getOrDefault("transforms", ""),
                    disabled,
                    (stages, converters) ->
                            new GuardedChain(stages, converters, limits, outageWait.orElse(neverRetry), history));
        } catch (ReflectiveOperationException | RuntimeException e) {
            failOrDisable(Safeguard.OUTPUT_GUARD, e);
        }
    }

    private void failOrDisable(Safeguard safeguard, Exception cause) {
        if (GuardOption.isRequired(settings)) {
            throw new DeliveryException(
                    TaskCode.DELIVERY_GUARD_UNAVAILABLE,
                    "Cannot install %s in this runtime (%s). %s With %s=false the task runs, but %s."
                            .formatted(safeguard, cause, safeguard.fix(), GuardOption.NAME, safeguard.consequence()));
        }
        disabled.add(safeguard, cause.toString());
    }

    @SuppressWarnings("FutureReturnValueIgnored") // close() cancels it
    private void startWatchdog() {
        if (isTransactional()) {
            watchdog.execute(() -> OffsetsCompaction.enable(admin, offsetsTopic.orElseThrow()));
            watchdog.execute(() -> BrokerDefects.warn(admin, GuardOption.fixedBrokerVersion(settings)));
            // The cluster's size and version decide whether a transaction writes to one broker after another.
            watchdog.scheduleWithFixedDelay(() -> producer.turns().readCluster(admin), 0, 5, TimeUnit.MINUTES);
        } else {
            watchdog.scheduleWithFixedDelay(
                    producer::releaseIfIdle, RELEASE_MILLIS, RELEASE_MILLIS, TimeUnit.MILLISECONDS);
        }
        StallDetector detector = new StallDetector(
                producer.pending(), topics -> TopicHealth.read(admin, topics), StallDetector.heartbeatTopic(settings));
        long interval = StallDetector.INTERVAL.toMillis();
        watchdog.scheduleWithFixedDelay(
                () -> detector.check().ifPresent(producer::fail), interval, interval, TimeUnit.MILLISECONDS);
    }

    private void close() {
        OPEN_GUARDS.remove(this);
        watchdog.shutdownNow();
        promptFlush.ifPresent(PromptFlush::close);
        admin.close(Duration.ZERO);
    }
}
