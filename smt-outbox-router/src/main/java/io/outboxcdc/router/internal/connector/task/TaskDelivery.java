package io.outboxcdc.router.internal.connector.task;

import io.outboxcdc.router.internal.connector.ConnectorSettings;
import io.outboxcdc.router.internal.connector.continuity.ContinuityGuard;
import io.outboxcdc.router.internal.connector.delivery.DeliveryGuard;
import io.outboxcdc.router.internal.connector.delivery.DisabledSafeguards;
import io.outboxcdc.router.internal.connector.delivery.GuardOption;
import io.outboxcdc.router.internal.connector.offset.CommittedOffset;
import io.outboxcdc.router.internal.connector.offset.EngineOffsets;
import io.outboxcdc.router.internal.connector.offset.IdentityRecord;
import io.outboxcdc.router.internal.connector.routers.HoldOptions;
import io.outboxcdc.router.internal.upstream.DebeziumField;
import io.outboxcdc.sql.internal.task.AcksEntry;
import io.outboxcdc.sql.internal.task.OffsetKey;
import io.outboxcdc.sql.internal.task.OutboxName;
import io.outboxcdc.sql.internal.task.Safeguard;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * A task's side toward Kafka: its delivery guard and its stored offset. It is installed once, because the producer outlives Debezium's
 * restarts. Only {@link #committedOffset}, {@link #commit} and the getters may run on other threads than the task's.
 */
public final class TaskDelivery {

    private static final Logger LOG = LoggerFactory.getLogger(TaskDelivery.class);

    private final SourceTaskContext context;
    private final OutboxTaskLink link;
    private final Optional<EngineOffsets> engine;
    private final Optional<DeliveryGuard> guard;
    private final Map<String, String> acksPartition;
    private final boolean exactlyOnce;
    private final Map<String, Object> labels = new HashMap<>();
    private final CommittedOffset committed = new CommittedOffset();
    private volatile Map<String, String> partition = Map.of();

    public TaskDelivery(
            SourceTask task,
            SourceTaskContext context,
            ConnectorSettings settings,
            OutboxTaskLink link,
            DisabledSafeguards disabled) {
        this.context = context;
        this.link = link;

        engine = EngineOffsets.of(context);
        // The engine applies transforms on other threads, where the router would use another pipeline's topics.
        if (OutboxName.in(settings.all()).isPresent() && engine.isPresent()) {
            throw new ConfigException(OutboxName.OPTION + " needs Kafka Connect. In Debezium Server or the embedded"
                    + " engine, set the names themselves: see docs/reference/connector-settings.md#outboxname.");
        }
        if (engine.isPresent() && !GuardOption.isRequired(settings)) {
            // The embedded engine has no Kafka producer to guard.
            new HoldOptions(settings, true).rejectInEmbeddedEngine();
            guard = Optional.empty();
        } else {
            labels.putAll(DeliveryGuard.offsetLabels(task, context));
            OffsetKey.KEEPALIVES.put(labels, DebeziumField.DRIVER_STREAM.exists());
            if (!DebeziumField.DRIVER_STREAM.exists()) {
                disabled.add(Safeguard.KEEPALIVES, "this version of Debezium hides the driver's stream");
            }
            guard = DeliveryGuard.install(task, context, settings, link, disabled);
        }
        OffsetKey.DELIVERY_GUARD.put(labels, guard.isPresent());
        // Rely on exactly-once only with the delivery guard. Without it, a Kafka transaction can commit before its
        // offset record is sent.
        exactlyOnce = guard.filter(DeliveryGuard::isTransactional).isPresent();
        acksPartition = AcksEntry.partition(settings.all().getOrDefault("topic.prefix", ""));

        link.configure(settings, guard);
    }

    public Optional<DeliveryGuard> guard() {
        return guard;
    }

    /** Lets the streams' receipts name what Kafka has acknowledged. */
    public void reportTo(ContinuityGuard continuity) {
        continuity.deliverTo(
                guard.flatMap(DeliveryGuard::losses),
                guard.flatMap(installed -> installed.acksEntry(acksPartition)),
                exactlyOnce);
    }

    boolean isExactlyOnce() {
        return exactlyOnce;
    }

    boolean isEmbedded() {
        return engine.isPresent();
    }

    /** The offset entries that tell the tools how this task runs. */
    Map<String, Object> labels() {
        return labels;
    }

    /** Sets the source partition of the offset, which Debezium reveals during a start. */
    public void storeUnder(Map<String, String> sourcePartition) {
        partition = sourcePartition;
    }

    Map<String, String> partition() {
        return partition;
    }

    /** Reads the offset for a stream that is about to start. */
    Map<String, ?> loadOffset() {
        Map<String, ?> stored =
                committed.loaded(engine.isPresent() ? engine.get().reload(partition) : read(partition));
        Map<String, ?> resolved = AcksEntry.resolve(stored, () -> read(acksPartition));
        // A lost entry fails the start check.
        if (AcksEntry.isNeededBy(resolved) && !AcksEntry.isLost(OffsetKey.ACKS.text(resolved))) {
            LOG.warn(
                    "Connect's offsets lack the entry {}, so the task cannot check that idle partitions still have their records. Run outboxctl verify.",
                    acksPartition);
        }
        return resolved;
    }

    /** For a record that Kafka has acknowledged. With exactly-once, its transaction has also committed. */
    public void acknowledged(SourceRecord record) {
        if (exactlyOnce
                && record instanceof IdentityRecord sent
                && sent.sourceOffset() != null
                && partition.equals(sent.sourcePartition())) {
            committed.recordCommitted(sent.sequence(), sent.sourceOffset());
        }
    }

    /** Call it when the runtime has stored an offset. */
    public void commit() {
        guard.ifPresent(DeliveryGuard::offsetsCommitted);
        if (exactlyOnce) {
            committed.transactionCommitted().ifPresent(link::transactionCommitted);
        }
        engine.ifPresent(offsets -> offsets.flushed(partition));
    }

    /** The offset that is durably stored. With at-least-once, this waits for Kafka. */
    Map<String, ?> committedOffset() {
        if (exactlyOnce) {
            return committed.latest();
        }
        Map<String, ?> stored = engine.isPresent() ? engine.get().durable() : read(partition);
        link.committed(stored);
        return stored;
    }

    private Map<String, ?> read(Map<String, String> sourcePartition) {
        return Objects.requireNonNullElse(context.offsetStorageReader().offset(sourcePartition), Map.of());
    }
}
