package io.outboxcdc.router.internal.connector.delivery;

import io.outboxcdc.router.internal.connector.ConnectorSettings;
import io.outboxcdc.router.internal.connector.acks.IdleAcks;
import io.outboxcdc.router.internal.connector.acks.LossDetector;
import io.outboxcdc.router.internal.connector.output.GuardedChain;
import io.outboxcdc.router.internal.connector.output.OutageWait;
import io.outboxcdc.router.internal.connector.output.OutputLimits;
import io.outboxcdc.router.internal.connector.output.RejectionHistory;
import io.outboxcdc.router.internal.link.RejectedException;
import io.outboxcdc.router.internal.smt.topic.TopicCatalog;
import io.outboxcdc.sql.internal.task.ConnectorDefaults;
import io.outboxcdc.sql.internal.task.OffsetKey;
import io.outboxcdc.sql.internal.task.Safeguard;
import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.lang.reflect.InaccessibleObjectException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Guards the Kafka side of one task. {@link #install} uses reflection to wrap Connect's producer and transform chain, and the other
 * methods give the task access to those wrappers. The task's thread calls them, and any thread may call {@link #answeredWrites}.
 */
public final class DeliveryGuard {

    private static final OutageWait NEVER_RETRY = delay -> false;

    private static final Logger LOG = LoggerFactory.getLogger(DeliveryGuard.class);

    private final ProducerWatch watch;
    private final WorkerTaskAccess worker;
    private final DisabledSafeguards disabled;
    private final TaskTopics topics;
    private final Optional<OutageWait> outageWait; // suspends the task during an outage, if the runtime allows it
    private final Optional<GuardedChain> chain; // checks each record before it is sent, if needed and possible
    private boolean filters;
    private Predicate<SourceRecord> dropped = record -> false;

    /**
     * The offset entries from which tools read the delivery mode and the offset flush interval. The worker's settings decide
     * both, and unknown values are omitted. Call it before {@link #install} replaces the producer.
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

    /**
     * Installs the wrappers. If this runtime prevents one and {@link GuardOption} requires the guard, it throws. Otherwise it
     * reports what is off. Empty if the producer is inaccessible.
     */
    public static Optional<DeliveryGuard> install(
            SourceTask task,
            SourceTaskContext context,
            ConnectorSettings settings,
            RejectionHistory history,
            DisabledSafeguards disabled) {
        ProducerWatch watch = null;
        try {
            WorkerTaskAccess worker = WorkerTaskAccess.of(task, context);
            RequestsInFlight.requireOne(worker.producerConfig());
            watch = new ProducerWatch(worker, settings);
            watch.start();
            // From here on, Connect closes the watch with the producer, even if the constructor below fails the task.
            worker.replaceProducer(watch.producer.proxy(watch::close));
            return Optional.of(new DeliveryGuard(watch, worker, history, disabled));
        } catch (ReflectiveOperationException
                | InaccessibleObjectException
                | SecurityException
                | ClassCastException
                | IllegalArgumentException
                | IllegalStateException e) {
            if (watch != null) {
                watch.close();
            }
            GuardOption.failUnlessWaived(settings, e);
            return Optional.empty();
        }
    }

    private DeliveryGuard(
            ProducerWatch watch, WorkerTaskAccess worker, RejectionHistory history, DisabledSafeguards disabled)
            throws ReflectiveOperationException {
        this.watch = watch;
        this.worker = worker;
        this.disabled = disabled;
        if (isTransactional()) {
            watch.brokerDefect().ifPresent(refusal -> {
                throw refusal;
            });
        }
        outageWait = installOutageWait();

        topics = new TaskTopics(
                watch.admin,
                watch.catalog,
                watch.settings,
                worker.mayCreateTopics(),
                outageWait.orElse(NEVER_RETRY),
                watch.producer.pending()::created);
        watch.repeat(topics::protectLetters);
        chain = installChain(outageWait.orElse(NEVER_RETRY), history);
        try {
            ChainInstaller.addFilter(worker, this::passes);
            filters = true;
        } catch (ReflectiveOperationException | RuntimeException e) {
            failOrDisable(Safeguard.OUTPUT_GUARD, e);
        }
    }

    private Optional<OutageWait> installOutageWait() {
        try {
            return Optional.of(
                    isTransactional()
                            ? worker.committingOutageWait(watch.producer::inTransaction)
                            : worker.outageWait());
        } catch (ReflectiveOperationException | RuntimeException e) {
            failOrDisable(Safeguard.OUTAGE_WAIT, e);
            return Optional.empty();
        }
    }

    private Optional<GuardedChain> installChain(OutageWait wait, RejectionHistory history) {
        // The producer rejects a record that exceeds either of these limits.
        int maxBytes = (int) Math.min(
                watch.config.getInt(ProducerConfig.MAX_REQUEST_SIZE_CONFIG),
                watch.config.getLong(ProducerConfig.BUFFER_MEMORY_CONFIG));
        OutputLimits limits = new OutputLimits(
                maxBytes,
                GuardOption.maxRejections(watch.settings),
                ConnectorDefaults.isStockCompatible(watch.settings.all()),
                watch.catalog);
        try {
            return ChainInstaller.install(
                    worker,
                    watch.settings.text("transforms"),
                    disabled,
                    (stages, converters) -> new GuardedChain(stages, converters, limits, wait, history));
        } catch (ReflectiveOperationException | RuntimeException e) {
            failOrDisable(Safeguard.OUTPUT_GUARD, e);
            return Optional.empty();
        }
    }

    private void failOrDisable(Safeguard safeguard, Exception cause) {
        if (GuardOption.isRequired(watch.settings)) {
            throw new DeliveryException(
                    TaskCode.DELIVERY_GUARD_UNAVAILABLE,
                    "Cannot install %s in this runtime (%s). %s With %s=false the task runs, but %s."
                            .formatted(safeguard, cause, safeguard.fix(), GuardOption.NAME, safeguard.consequence()));
        }
        disabled.add(safeguard, cause.toString());
    }

    /** Drops these records after the last transform, and returns whether it can. */
    public boolean dropIf(Predicate<SourceRecord> condition) {
        dropped = condition;
        return filters;
    }

    private boolean passes(SourceRecord record) {
        topics.beforeRecord(record.topic());
        return !dropped.test(record);
    }

    /** Throws if a write has failed, stalled or was lost, or a conversion has failed. */
    public void beforePoll() {
        watch.losses.ifPresent(LossDetector::throwIfLost);
        watch.producer.beforePoll();
        watch.promptFlush.ifPresent(PromptFlush::request);
        chain.ifPresent(GuardedChain::throwIfFailed);
        watch.earlyOffsets.ifPresent(EarlyOffsets::storeIfDue);
        watch.catalog.refreshAhead();
        if (watch.catalog.wasDenied()) {
            disabled.add(Safeguard.TOPIC_LIMITS, "Kafka denies access");
        }
    }

    /** To be called when Connect has committed the task's offsets. */
    public void offsetsCommitted() {
        watch.earlyOffsets.ifPresent(EarlyOffsets::committed);
    }

    /** Returns an event as Connect is to send it, or null if a later transform drops it. */
    public @Nullable SourceRecord finishEvent(SourceRecord event, boolean schemaIsInferred) throws RejectedException {
        SourceRecord sent = chain.isPresent() ? chain.get().finishEvent(event, schemaIsInferred) : event;
        if (sent != null) {
            topics.beforeRecord(sent.topic());
        }
        return sent;
    }

    /** Returns a dead letter as Connect is to send it. */
    public SourceRecord finishLetter(SourceRecord letter) {
        SourceRecord sent = chain.isPresent() ? chain.get().finishLetter(letter) : letter;
        topics.beforeLetter(sent.topic());
        return sent;
    }

    /** Whether a dead letter will remain in this topic. */
    public boolean keepsLetters(String topic) {
        return topics.keepsLetters(topic);
    }

    /** How many writes Kafka has answered. */
    public long answeredWrites() {
        return watch.producer.pending().answered();
    }

    public TopicCatalog topics() {
        return watch.catalog;
    }

    public Optional<LossDetector> losses() {
        return watch.losses;
    }

    public Optional<IdleAcks.Store> acksEntry(Map<String, String> partition) {
        return WorkerAcksEntry.open(worker, partition);
    }

    public boolean isTransactional() {
        return watch.offsetsTopic.isPresent();
    }

    public Optional<OutageWait> outageWait() {
        return outageWait;
    }
}
