package io.outboxcdc.router;

import io.debezium.config.CommonConnectorConfig;
import io.debezium.config.Configuration;
import io.debezium.connector.common.CdcSourceTaskContext;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.connector.postgresql.PostgresConnectorTask;
import io.debezium.connector.postgresql.PostgresOffsetContext;
import io.debezium.connector.postgresql.PostgresPartition;
import io.debezium.function.LogPositionValidator;
import io.debezium.pipeline.ChangeEventSourceCoordinator;
import io.debezium.pipeline.spi.Offsets;
import io.debezium.schema.DatabaseSchema;
import io.debezium.spi.snapshot.Snapshotter;
import io.outboxcdc.router.internal.continuity.ContinuityGuard;
import io.outboxcdc.router.internal.continuity.StartErrors;
import io.outboxcdc.router.internal.continuity.StreamSettings;
import io.outboxcdc.router.internal.decode.Envelope;
import io.outboxcdc.router.internal.delivery.DeliveryGuard;
import io.outboxcdc.router.internal.delivery.DeliveryMode;
import io.outboxcdc.router.internal.delivery.StreamErrors;
import io.outboxcdc.router.internal.hold.TaskGate;
import io.outboxcdc.router.internal.offset.CommitThrottle;
import io.outboxcdc.router.internal.offset.CommittedOffset;
import io.outboxcdc.router.internal.offset.SlotConfirmer;
import io.outboxcdc.router.internal.topic.TopicCatalog;
import io.outboxcdc.router.internal.tuning.IdentityRecord;
import io.outboxcdc.router.internal.tuning.StreamTuning;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The task of {@link OutboxConnector}. Before it reads, it establishes that no event lies between its offset and its slot. It fails
 * with the cause where Debezium's task would skip events or stall. Only Kafka Connect creates and calls it.
 */
public final class OutboxConnectorTask extends PostgresConnectorTask {

    private final ContinuityGuard continuity = new ContinuityGuard();
    private final TaskGate gate = new TaskGate();
    private final StreamErrors errors = new StreamErrors(System::nanoTime);
    private final CommitThrottle commits = new CommitThrottle(System::nanoTime);
    private final CommittedOffset committed = new CommittedOffset();
    private volatile Optional<DeliveryGuard> guard = Optional.empty();
    private volatile Optional<StreamTuning> tuning = Optional.empty();
    private volatile Optional<SlotConfirmer> confirmer = Optional.empty();
    private volatile Map<String, String> sourcePartition = Map.of();
    private volatile boolean exactlyOnce;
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
        // The producer, and so the guard, outlives Debezium's own restarts.
        if (offsetLabels.isEmpty()) {
            boolean transactional = DeliveryMode.isExactlyOnce(this, context);
            guard = DeliveryGuard.install(this, context, config.asMap());
            // Without the guard, a commit can overtake its offset.
            exactlyOnce = transactional && guard.isPresent();
            offsetLabels = DeliveryGuard.offsetLabel(guard.isPresent());
        }
        errors.connecting();
        ChangeEventSourceCoordinator<PostgresPartition, PostgresOffsetContext> started;
        try {
            started = super.start(config);
        } catch (RuntimeException e) {
            throw StartErrors.retriableIfDisconnected(e);
        }
        tuning = StreamTuning.apply(started, config);
        confirmer = Optional.of(new SlotConfirmer(
                config.getString(PostgresConnectorConfig.SLOT_NAME),
                () -> continuity.confirmable(committedOffset()),
                offset -> started.commitOffset(sourcePartition, offset)));
        return started;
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
            return;
        }
        PostgresConnectorConfig postgres = (PostgresConnectorConfig) config;
        PostgresPartition partition = offsets.getTheOnlyPartition();
        ContinuityGuard.Start start;
        try {
            start = continuity.start(
                    settings, postgres, snapshotter, () -> committed.loaded(storedOffset()), offsetLabels);
            gate.start(StreamSettings.of(settings, postgres), settings.asMap(), start, exactlyOnce);
        } catch (RetriableException e) {
            throw errors.classify(e);
        }
        // Where the slot is trusted, Debezium's weaker check of the stored offset still applies.
        boolean available = start.established() || validator.validate(partition, offsets.getTheOnlyOffset(), config);
        offsets.getOffsets()
                .put(
                        partition,
                        start.offset().isEmpty()
                                ? null
                                : new PostgresOffsetContext.Loader(postgres).load(start.offset()));
        super.validateSchemaHistory(
                config, (anyPartition, anyOffset, anyConfig) -> available, offsets, schema, snapshotter);
    }

    @Override
    protected void doStop() {
        confirmer.ifPresent(SlotConfirmer::close);
        try {
            super.doStop();
        } finally {
            gate.stop();
            continuity.stop();
        }
    }

    @Override
    public List<SourceRecord> doPoll() throws InterruptedException {
        guard.ifPresent(DeliveryGuard::beforePoll);
        TopicCatalog.current().refreshAhead();
        return gate.poll(this::readBatch);
    }

    private List<SourceRecord> readBatch() throws InterruptedException {
        List<SourceRecord> undelivered = readStream();
        // Heartbeats prove nothing: Debezium sends one at every restart.
        if (undelivered.stream().anyMatch(record -> Envelope.isChange(record.valueSchema()))) {
            errors.progressed();
        }
        if (!undelivered.isEmpty()) {
            commits.recordsPolled();
        }
        return IdentityRecord.copiesOf(undelivered, continuity::labelled);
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
            committed.transactionCommitted().ifPresent(gate::committed);
        }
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

    private Map<String, ?> committedOffset() {
        if (exactlyOnce) {
            return committed.latest();
        }
        Map<String, ?> stored = storedOffset();
        gate.committed(stored);
        return stored;
    }

    private Map<String, ?> storedOffset() {
        return Objects.requireNonNullElse(context.offsetStorageReader().offset(sourcePartition), Map.of());
    }

    private List<SourceRecord> readStream() throws InterruptedException {
        try {
            return continuity.undelivered(tuning.isPresent() ? tuning.get().poll() : super.doPoll());
        } catch (RuntimeException e) {
            throw errors.classify(e);
        }
    }
}
