package io.outboxcdc.router;

import io.debezium.config.CommonConnectorConfig;
import io.debezium.config.Configuration;
import io.debezium.connector.common.CdcSourceTaskContext;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.connector.postgresql.PostgresConnectorTask;
import io.debezium.connector.postgresql.PostgresOffsetContext;
import io.debezium.connector.postgresql.PostgresPartition;
import io.debezium.connector.postgresql.PostgresTaskContext;
import io.debezium.connector.postgresql.connection.ReplicationConnection;
import io.debezium.function.LogPositionValidator;
import io.debezium.pipeline.ChangeEventSourceCoordinator;
import io.debezium.pipeline.spi.Offsets;
import io.debezium.schema.DatabaseSchema;
import io.debezium.spi.snapshot.Snapshotter;
import io.outboxcdc.router.internal.connector.continuity.ContinuityGuard;
import io.outboxcdc.router.internal.connector.continuity.StreamSettings;
import io.outboxcdc.router.internal.connector.delivery.DeliveryGuard;
import io.outboxcdc.router.internal.connector.delivery.DeliveryMode;
import io.outboxcdc.router.internal.connector.delivery.DisabledSafeguards;
import io.outboxcdc.router.internal.connector.delivery.GuardOption;
import io.outboxcdc.router.internal.connector.delivery.StreamErrors;
import io.outboxcdc.router.internal.connector.hold.HoldOptions;
import io.outboxcdc.router.internal.connector.hold.OutboxTaskLink;
import io.outboxcdc.router.internal.connector.hold.StockTaskLink;
import io.outboxcdc.router.internal.connector.offset.CommitThrottle;
import io.outboxcdc.router.internal.connector.offset.CommittedOffset;
import io.outboxcdc.router.internal.connector.offset.EngineOffsets;
import io.outboxcdc.router.internal.connector.offset.RecordOffset;
import io.outboxcdc.router.internal.connector.offset.SlotConfirmer;
import io.outboxcdc.router.internal.connector.recovery.ListPublisher;
import io.outboxcdc.router.internal.connector.stream.ResumableConnection;
import io.outboxcdc.router.internal.connector.tuning.IdentityRecord;
import io.outboxcdc.router.internal.connector.tuning.StreamTuning;
import io.outboxcdc.router.internal.smt.decode.Envelope;
import io.outboxcdc.sql.internal.task.ListPosition;
import io.outboxcdc.sql.internal.task.Safeguard;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

import java.lang.invoke.MethodHandles;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The task of {@link OutboxConnector}. Before it reads, it establishes that no event lies between its offset and its slot. It fails
 * with the cause where Debezium's task would skip events or stall. Only Kafka Connect or Debezium's engine creates and calls it.
 */
public final class OutboxConnectorTask extends PostgresConnectorTask {

    private final ContinuityGuard continuity = new ContinuityGuard();
    private final DisabledSafeguards disabled = new DisabledSafeguards();
    private final OutboxTaskLink link = new OutboxTaskLink(disabled);
    private final StreamErrors errors = new StreamErrors(System::nanoTime);
    private final CommitThrottle commits = new CommitThrottle(System::nanoTime);
    private final CommittedOffset committed = new CommittedOffset();
    private volatile Optional<DeliveryGuard> guard = Optional.empty();
    private volatile Optional<EngineOffsets> engine = Optional.empty();
    private volatile Optional<StreamTuning> tuning = Optional.empty();
    private volatile Optional<ResumableConnection> replication = Optional.empty();
    private volatile Optional<SlotConfirmer> confirmer = Optional.empty();
    private volatile Optional<ListPublisher> list = Optional.empty();
    private volatile Map<String, String> sourcePartition = Map.of();
    private volatile boolean exactlyOnce;
    private volatile boolean startChecked;
    private volatile boolean publishesList;
    private volatile Map<String, Object> offsetLabels = Map.of();
    private volatile Configuration settings = Configuration.empty();

    /** Called by Kafka Connect. */
    public OutboxConnectorTask() {
        // Connect starts a task from its stored configuration even when the connector has failed.
        DebeziumSupport.require();
    }

    @Override
    public CdcSourceTaskContext<PostgresConnectorConfig> preStart(Configuration stored) {
        return super.preStart(TaskExtensions.addTo(stored));
    }

    @Override
    public ChangeEventSourceCoordinator<PostgresPartition, PostgresOffsetContext> start(Configuration stored) {
        Configuration config = continuity.effective(TaskExtensions.addTo(stored));
        settings = config;
        // Install the delivery guard only at the first start. It wraps the producer, which outlives Debezium's own
        // restarts.
        if (offsetLabels.isEmpty()) {
            installGuard(config.asMap());
        }
        StockTaskLink.registerSignalTables(config.asMap());
        startChecked = false;
        errors.limitWaits(GuardOption.waitLimit(config.asMap()));
        errors.connecting();
        ChangeEventSourceCoordinator<PostgresPartition, PostgresOffsetContext> started;
        try {
            started = super.start(config);
        } catch (RuntimeException e) {
            throw errors.classify(StreamErrors.retriableIfDisconnected(e, confirmer.isPresent()));
        }
        tuning = Optional.of(new StreamTuning(
                started,
                replication.map(ResumableConnection::jdbc),
                config,
                guard.isPresent() && !exactlyOnce,
                disabled));
        confirmer = Optional.of(new SlotConfirmer(
                config.getString(PostgresConnectorConfig.SLOT_NAME),
                this::confirmableOffset,
                offset -> started.commitOffset(sourcePartition, offset)));
        return started;
    }

    private void installGuard(Map<String, String> config) {
        engine = EngineOffsets.of(context);
        if (engine.isPresent() && !GuardOption.isRequired(config)) {
            // The embedded engine has no Kafka producer to guard.
            new HoldOptions(config).rejectInEmbeddedEngine();
            offsetLabels = DeliveryGuard.offsetLabel(false);
            return;
        }
        Map<String, Object> labels = DeliveryMode.offsetLabels(this, context);
        guard = DeliveryGuard.install(this, context, config, link, disabled);
        // Rely on exactly-once only with the delivery guard. Without it, a Kafka transaction can commit before its
        // offset record is sent.
        exactlyOnce = guard.filter(DeliveryGuard::isTransactional).isPresent();
        continuity.deliverTo(guard.flatMap(DeliveryGuard::losses), exactlyOnce);
        guard.ifPresent(link::deliverThrough);
        if (exactlyOnce) {
            guard.orElseThrow().beforeCommit(link.deferUntilCommit());
        }
        labels.putAll(DeliveryGuard.offsetLabel(guard.isPresent()));
        labels.putAll(ResumableConnection.offsetLabel());
        offsetLabels = labels;
    }

    /** Debezium calls this at every start and reconnect, before it creates or reads the slot. */
    @Override
    @SuppressWarnings("rawtypes") // as Debezium declares it
    protected void validateSchemaHistory(
            CommonConnectorConfig config,
            LogPositionValidator validator,
            Offsets<PostgresPartition, PostgresOffsetContext> offsets,
            DatabaseSchema schema,
            Snapshotter snapshotter) {
        sourcePartition = offsets.getTheOnlyPartition().getSourcePartition();
        if (!snapshotter.shouldStream()) {
            super.validateSchemaHistory(config, validator, offsets, schema, snapshotter);
            startChecked = true;
            return;
        }
        PostgresConnectorConfig postgres = (PostgresConnectorConfig) config;
        PostgresPartition partition = offsets.getTheOnlyPartition();
        ContinuityGuard.Start start = continuity.start(
                settings, postgres, snapshotter, () -> committed.loaded(offsetAtStart()), offsetLabels);
        StreamSettings stream = StreamSettings.of(settings, postgres);
        link.start(stream, settings.asMap(), start, exactlyOnce);
        list.ifPresent(ListPublisher::close);
        list = ListPublisher.start(stream, postgres, sourcePartition, start);
        if (continuity.lacksReceipt() && engine.isEmpty()) {
            disabled.add(Safeguard.KAFKA_RECEIPT, "the task cannot record Kafka's acknowledgements in the database");
        } else {
            disabled.remove(Safeguard.KAFKA_RECEIPT);
        }
        if (stream.slotMayLead()) {
            disabled.add(Safeguard.GAP_DETECTION, "Debezium may move the slot past the offset");
        }
        // If the start check trusted the slot without evidence, fall back on Debezium's weaker check of the stored
        // offset.
        boolean available = start.established() || validator.validate(partition, offsets.getTheOnlyOffset(), config);
        offsets.getOffsets()
                .put(
                        partition,
                        start.offset().isEmpty()
                                ? null
                                : new PostgresOffsetContext.Loader(postgres).load(start.offset()));
        super.validateSchemaHistory(
                config, (anyPartition, anyOffset, anyConfig) -> available, offsets, schema, snapshotter);
        startChecked = true;
    }

    @Override
    public ReplicationConnection createReplicationConnection(
            PostgresConnectorConfig config, int retries, Duration delay) {
        return resumable(super.createReplicationConnection(config, retries, delay));
    }

    /** Overrides the method's form in Debezium 3.2 and 3.3. */
    public ReplicationConnection createReplicationConnection(PostgresTaskContext task, int retries, Duration delay) {
        return resumable(
                DebeziumSupport.formerReplicationConnection(MethodHandles.lookup(), this, task, retries, delay));
    }

    private ReplicationConnection resumable(ReplicationConnection debezium) {
        replication = Optional.of(new ResumableConnection(
                debezium,
                continuity
                        .attachment()
                        .orElseThrow(() -> DebeziumSupport.unsupported("connected before the continuity check")),
                // The records of a recovery list make no room in Debezium's queue.
                () -> publishesList
                        ? 0
                        : guard.map(DeliveryGuard::answeredWrites).orElse(0L)));
        return replication.get();
    }

    @Override
    protected void doStop() {
        confirmer.ifPresent(SlotConfirmer::close);
        try {
            super.doStop();
        } finally {
            tuning.ifPresent(StreamTuning::stop);
            list.ifPresent(ListPublisher::close);
            link.stop();
            continuity.stop();
        }
    }

    @Override
    public List<SourceRecord> doPoll() throws InterruptedException {
        if (!startChecked) {
            throw DebeziumSupport.unsupported("started to read without calling the continuity check");
        }
        guard.ifPresent(DeliveryGuard::beforePoll);
        return link.poll(this::readBatch);
    }

    private List<SourceRecord> readBatch() throws InterruptedException {
        List<SourceRecord> undelivered = readStream();
        // Only a row change counts as progress, because Debezium sends a heartbeat at every restart.
        if (undelivered.stream().anyMatch(record -> Envelope.isChange(record.valueSchema()))) {
            errors.progressed();
        }
        if (!undelivered.isEmpty()) {
            commits.recordsPolled();
        }
        RecordOffset.Labels labels = continuity.labels(disabled.label());
        ListPosition listed = list.map(ListPublisher::position).orElse(null);
        return IdentityRecord.copiesOf(undelivered, offset -> RecordOffset.labelled(offset, labels, listed));
    }

    /** With exactly-once, Connect calls this after the commit. A dropped record has no metadata, and its offset was not stored. */
    @Override
    public void commitRecord(SourceRecord record, @Nullable RecordMetadata metadata) {
        if (exactlyOnce
                && metadata != null
                && record instanceof IdentityRecord sent
                && sent.sourceOffset() != null
                && sourcePartition.equals(sent.sourcePartition())) {
            committed.recordCommitted(sent.sequence(), sent.sourceOffset());
        }
    }

    @Override
    public void commit() throws InterruptedException {
        if (exactlyOnce) {
            committed.transactionCommitted().ifPresent(link::committed);
        }
        engine.ifPresent(offsets -> offsets.flushed(sourcePartition));
        if (commits.shouldForward()) {
            confirmer.ifPresent(SlotConfirmer::request);
        }
    }

    /** Debezium calls this only when the task stops, because {@link #commit} never asks for it. */
    @Override
    public void performCommit() {
        confirmer.ifPresent(SlotConfirmer::finish);
        continuity.recordPosition();
    }

    private Map<String, ?> confirmableOffset() {
        Map<String, ?> offset = committedOffset();
        list.ifPresent(publisher -> publisher.committed(offset));
        return continuity.confirmable(offset);
    }

    private Map<String, ?> committedOffset() {
        if (exactlyOnce) {
            return committed.latest();
        }
        Map<String, ?> stored = engine.isPresent() ? engine.get().durable() : storedOffset();
        link.committed(stored);
        return stored;
    }

    private Map<String, ?> offsetAtStart() {
        return engine.isPresent() ? engine.get().reload(sourcePartition) : storedOffset();
    }

    private Map<String, ?> storedOffset() {
        return Objects.requireNonNullElse(context.offsetStorageReader().offset(sourcePartition), Map.of());
    }

    private List<SourceRecord> readStream() throws InterruptedException {
        try {
            publishesList = list.filter(ListPublisher::hasMore).isPresent();
            if (publishesList) {
                return list.get().poll();
            }
            return continuity.undelivered(tuning.orElseThrow().poll(super::doPoll));
        } catch (RuntimeException e) {
            throw errors.classify(StreamErrors.retriableIfNotReady(e));
        }
    }
}
