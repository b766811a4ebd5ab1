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
import io.debezium.pipeline.spi.OffsetContext;
import io.debezium.pipeline.spi.Offsets;
import io.debezium.pipeline.spi.Partition;
import io.debezium.schema.DatabaseSchema;
import io.debezium.spi.snapshot.Snapshotter;
import io.outboxcdc.router.internal.continuity.ContinuityGuard;
import io.outboxcdc.router.internal.continuity.StartErrors;
import io.outboxcdc.router.internal.continuity.StreamSettings;
import io.outboxcdc.router.internal.decode.Envelope;
import io.outboxcdc.router.internal.delivery.DeliveryGuard;
import io.outboxcdc.router.internal.delivery.StreamErrors;
import io.outboxcdc.router.internal.hold.TaskGate;
import io.outboxcdc.router.internal.offset.CommitThrottle;
import io.outboxcdc.router.internal.tuning.BacklogPacer;
import io.outboxcdc.router.internal.tuning.IdentityRecord;
import io.outboxcdc.router.internal.tuning.StreamTuning;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.source.SourceRecord;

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
    private volatile Optional<DeliveryGuard> guard = Optional.empty();
    private volatile Optional<BacklogPacer> pacer = Optional.empty();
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
            guard = DeliveryGuard.install(this, context, config.asMap());
            offsetLabels = DeliveryGuard.offsetLabel(guard.isPresent());
        }
        errors.connecting();
        ChangeEventSourceCoordinator<PostgresPartition, PostgresOffsetContext> started;
        try {
            started = super.start(config);
        } catch (RuntimeException e) {
            throw StartErrors.retriableIfDisconnected(e);
        }
        pacer = StreamTuning.apply(started, config.getInteger(CommonConnectorConfig.MAX_BATCH_SIZE));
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
        if (!snapshotter.shouldStream()) {
            super.validateSchemaHistory(config, validator, offsets, schema, snapshotter);
            return;
        }
        PostgresConnectorConfig postgres = (PostgresConnectorConfig) config;
        PostgresPartition partition = offsets.getTheOnlyPartition();
        ContinuityGuard.Start start;
        try {
            start = continuity.start(settings, postgres, snapshotter, () -> storedOffset(partition), offsetLabels);
            gate.start(
                    StreamSettings.of(settings, postgres),
                    settings.asMap(),
                    start,
                    guard.filter(DeliveryGuard::isTransactional).isPresent());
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
    protected Offsets<PostgresPartition, PostgresOffsetContext> getPreviousOffsets(
            Partition.Provider<PostgresPartition> provider, OffsetContext.Loader<PostgresOffsetContext> loader) {
        return super.getPreviousOffsets(provider, stored -> {
            gate.committed(stored);
            return loader.load(continuity.confirmable(stored));
        });
    }

    @Override
    protected void doStop() {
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

    @Override
    public void commit() throws InterruptedException {
        if (commits.shouldForward()) {
            super.commit();
        }
    }

    private Map<String, ?> storedOffset(PostgresPartition partition) {
        return Objects.requireNonNullElse(
                context.offsetStorageReader().offset(partition.getSourcePartition()), Map.of());
    }

    private List<SourceRecord> readStream() throws InterruptedException {
        if (pacer.isPresent()) {
            pacer.get().beforePoll();
        }
        try {
            List<SourceRecord> records = super.doPoll();
            pacer.ifPresent(present -> present.polled(records));
            return continuity.undelivered(records);
        } catch (RuntimeException e) {
            throw errors.classify(e);
        }
    }
}
