package io.outboxcdc.router.internal.connector.delivery;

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
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/** Watches the Kafka side of one task, until Connect closes the task's producer. */
public final class DeliveryGuard {

    private static final Logger LOG = LoggerFactory.getLogger(DeliveryGuard.class);
    private static final int ADMIN_TIMEOUT_MILLIS = 10_000;
    private static final long RELEASE_MILLIS = 250;
    private static final Set<DeliveryGuard> OF_WORKER = ConcurrentHashMap.newKeySet();

    private final PendingWrites pending = new PendingWrites();
    private final Admin admin;
    private final KafkaTopicCatalog catalog;
    private final DisabledSafeguards disabled;
    private final boolean transactional;
    private final GuardedProducer producer;
    private final Optional<LossDetector> losses;
    private final ScheduledExecutorService watchdog;
    private final Optional<PromptFlush> promptFlush;
    private Optional<GuardedChain> chain = Optional.empty();
    private Optional<OutageWait> outageWait = Optional.empty();

    private DeliveryGuard(
            Producer<byte[], byte[]> original,
            AbstractConfig config,
            Map<String, String> connector,
            Optional<String> offsetsTopic,
            DisabledSafeguards disabled) {
        this.disabled = disabled;
        transactional = offsetsTopic.isPresent();
        String name = config.getString(ProducerConfig.CLIENT_ID_CONFIG) + "-guard";
        // The producer's settings reach the same cluster as the same principal.
        Map<String, Object> settings = new HashMap<>(config.originals());
        settings.put(AdminClientConfig.CLIENT_ID_CONFIG, name);
        settings.put(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, ADMIN_TIMEOUT_MILLIS);
        settings.put(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, ADMIN_TIMEOUT_MILLIS);
        admin = Admin.create(settings);
        catalog = new KafkaTopicCatalog(admin);
        BatchLimit batchLimit = new BatchLimit(config.getInt(ProducerConfig.BATCH_SIZE_CONFIG), catalog);
        producer = new GuardedProducer(
                original,
                pending,
                batchLimit,
                PartitionGrouping.of(config, connector, catalog, OF_WORKER::size),
                offsetsTopic);
        // With fewer acks, an acknowledged record can be past the end that Kafka reports.
        losses = Set.of("all", "-1").contains(config.getString(ProducerConfig.ACKS_CONFIG))
                ? Optional.of(new LossDetector(new KafkaLogs(admin, settings)))
                : Optional.empty();
        losses.ifPresent(producer::reportTo);
        ThreadFactory threads = work -> {
            Thread thread = new Thread(work, name);
            thread.setDaemon(true);
            return thread;
        };
        // Without transactions a second thread is needed, because sending collected records can block until the stall
        // detector intervenes.
        watchdog = Executors.newScheduledThreadPool(transactional ? 1 : 2, threads);
        promptFlush = !transactional && PromptFlush.isNeeded(config)
                ? Optional.of(new PromptFlush(original::flush, threads))
                : Optional.empty();
    }

    /**
     * Resolves every private member of Connect that the guard needs. If one is missing, throws if {@link GuardOption} requires the guard,
     * and otherwise reports what is off. Empty if the producer is inaccessible.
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
            Optional<String> offsetsTopic = worker.transactionalOffsetsTopic();
            guard = new DeliveryGuard(worker.producer(), worker.producerConfig(), settings, offsetsTopic, disabled);
            OF_WORKER.add(guard);
            guard.watch(offsetsTopic, settings);
            OutputLimits limits = new OutputLimits(
                    // The producer rejects a record that exceeds either of these limits.
                    (int) Math.min(
                            worker.producerConfig().getInt(ProducerConfig.MAX_REQUEST_SIZE_CONFIG),
                            worker.producerConfig().getLong(ProducerConfig.BUFFER_MEMORY_CONFIG)),
                    GuardOption.maxRejections(settings),
                    guard.catalog);
            worker.replaceProducer(guard.producer.proxy(guard::close));
            guard.installOutput(worker, settings, limits, history);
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
    public @Nullable SourceRecord event(SourceRecord event, boolean expanded) throws RejectedException {
        SourceRecord sent = chain.isPresent() ? chain.get().finishEvent(event, expanded) : event;
        if (sent != null) {
            catalog.awaitCreatable(sent.topic());
        }
        return sent;
    }

    public SourceRecord letter(SourceRecord letter) {
        SourceRecord sent = chain.isPresent() ? chain.get().finishLetter(letter) : letter;
        catalog.awaitCreatable(sent.topic());
        return sent;
    }

    /** How many writes Kafka has answered. For any thread. */
    public long answeredWrites() {
        return pending.answered();
    }

    public TopicCatalog topics() {
        return catalog;
    }

    public Optional<LossDetector> losses() {
        return losses;
    }

    public boolean isTransactional() {
        return transactional;
    }

    public Optional<OutageWait> outageWait() {
        return outageWait;
    }

    /** Runs the action on the task's thread before each Kafka transaction commits. */
    public void beforeCommit(Runnable action) {
        producer.beforeCommit(action);
    }

    private void installOutput(
            WorkerTaskAccess worker, Map<String, String> settings, OutputLimits limits, RejectionHistory history) {
        try {
            outageWait = Optional.of(worker.outageWait(transactional));
            catalog.beforeCreation(TopicCreationWait.of(admin, settings, outageWait.get())::await);
        } catch (ReflectiveOperationException | RuntimeException e) {
            unavailable(Safeguard.OUTAGE_WAIT, e, settings);
        }
        try {
            chain = ChainInstaller.install(
                    worker,
                    settings.getOrDefault("transforms", ""),
                    disabled,
                    (stages, converters) ->
                            new GuardedChain(stages, converters, limits, outageWait.orElse(delay -> false), history));
        } catch (ReflectiveOperationException | RuntimeException e) {
            unavailable(Safeguard.OUTPUT_GUARD, e, settings);
        }
    }

    private void unavailable(Safeguard safeguard, Exception cause, Map<String, String> settings) {
        if (GuardOption.isRequired(settings)) {
            throw new DeliveryException(
                    TaskCode.DELIVERY_GUARD_UNAVAILABLE,
                    "Cannot install %s in this runtime (%s). %s With %s=false the task runs, but %s."
                            .formatted(safeguard, cause, safeguard.fix(), GuardOption.NAME, safeguard.consequence()));
        }
        disabled.add(safeguard, cause.toString());
    }

    @SuppressWarnings("FutureReturnValueIgnored") // close() cancels it
    private void watch(Optional<String> offsetsTopic, Map<String, String> settings) {
        String fixedBrokerVersion = GuardOption.fixedBrokerVersion(settings);
        offsetsTopic.ifPresent(topic -> watchdog.execute(() -> OffsetsCompaction.enable(admin, topic)));
        if (transactional) {
            watchdog.execute(() -> BrokerDefects.warn(admin, fixedBrokerVersion));
            watchdog.scheduleWithFixedDelay(() -> producer.turns().readCluster(admin), 0, 5, TimeUnit.MINUTES);
        } else {
            watchdog.scheduleWithFixedDelay(
                    producer::releaseIfIdle, RELEASE_MILLIS, RELEASE_MILLIS, TimeUnit.MILLISECONDS);
        }
        StallDetector detector =
                new StallDetector(pending, topics -> TopicHealth.read(admin, topics), HeartbeatTopic.of(settings));
        long interval = StallDetector.INTERVAL.toMillis();
        watchdog.scheduleWithFixedDelay(
                () -> detector.check().ifPresent(producer::fail), interval, interval, TimeUnit.MILLISECONDS);
    }

    private void close() {
        OF_WORKER.remove(this);
        watchdog.shutdownNow();
        promptFlush.ifPresent(PromptFlush::close);
        admin.close(Duration.ZERO);
    }
}
