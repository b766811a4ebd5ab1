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
import io.debezium.service.spi.ServiceRegistry;
import io.debezium.spi.snapshot.Snapshotter;
import io.outboxcdc.router.internal.connector.ConnectorSettings;
import io.outboxcdc.router.internal.connector.continuity.ContinuityGuard;
import io.outboxcdc.router.internal.connector.delivery.ChangedPlugin;
import io.outboxcdc.router.internal.connector.delivery.DeliveryGuard;
import io.outboxcdc.router.internal.connector.delivery.DisabledSafeguards;
import io.outboxcdc.router.internal.connector.delivery.GuardOption;
import io.outboxcdc.router.internal.connector.delivery.StreamErrors;
import io.outboxcdc.router.internal.connector.offset.CommitThrottle;
import io.outboxcdc.router.internal.connector.offset.SlotConfirmer;
import io.outboxcdc.router.internal.connector.task.OutboxTaskLink;
import io.outboxcdc.router.internal.connector.task.StockTaskLink;
import io.outboxcdc.router.internal.connector.task.TaskDelivery;
import io.outboxcdc.router.internal.connector.task.TaskStream;
import io.outboxcdc.router.internal.smt.decode.Envelope;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

import java.lang.invoke.MethodHandles;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.ServiceConfigurationError;

/**
 * The task of {@link OutboxConnector}. Before it reads, it establishes that no event lies between its offset and its slot. It fails
 * with the cause where Debezium's task would skip events or stall. Only Kafka Connect or Debezium's engine creates and calls it.
 *
 * <p>Debezium stops and restarts the same instance after a retriable error. Each start replaces {@code stream}, which reads the slot.
 * The other fields last as long as the task, including {@code delivery}, which guards the Kafka producer. The task's thread starts and
 * polls it. The runtime can acknowledge records, commit and stop on other threads. The methods appear in the order of the task's life.
 */
public final class OutboxConnectorTask extends PostgresConnectorTask {

    private final ContinuityGuard continuity = new ContinuityGuard();
    private final DisabledSafeguards disabled = new DisabledSafeguards();
    private final OutboxTaskLink smtLink = new OutboxTaskLink(disabled);
    private final StreamErrors errors = new StreamErrors(System::nanoTime);
    private final CommitThrottle confirmThrottle = new CommitThrottle(System::nanoTime);
    private volatile Optional<TaskDelivery> delivery = Optional.empty();
    private volatile Optional<TaskStream> stream = Optional.empty();
    private volatile boolean hasConnected;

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
        ConnectorSettings settings = ConnectorSettings.of(config.asMap());
        if (delivery.isEmpty()) {
            TaskDelivery installed = new TaskDelivery(this, context, settings, smtLink, disabled);
            installed.reportTo(continuity);
            delivery = Optional.of(installed);
        }
        // Connect shows an SMT only its own options, so it looks these up in a static map.
        StockTaskLink.registerSignalTables(settings.all());
        // Debezium can retry a failed start without a stop.
        stream.ifPresent(TaskStream::close);
        stream = Optional.of(new TaskStream(config, delivery.get(), continuity, disabled));
        errors.limitWaits(GuardOption.waitLimit(settings));
        errors.connecting();
        ChangeEventSourceCoordinator<PostgresPartition, PostgresOffsetContext> started;
        try {
            // This calls the next three methods, which use the stream set above.
            started = super.start(stream.get().tuning().debeziumSettings());
        } catch (RuntimeException e) {
            throw errors.classify(
                    StreamErrors.retriableIfDisconnected(LoginErrors.explain(e, settings.all()), hasConnected));
        } catch (ServiceConfigurationError e) {
            throw ChangedPlugin.failure(e).orElseThrow(() -> e);
        }
        stream.get().started(started);
        hasConnected = true;
        return started;
    }

    @Override
    protected void registerServiceProviders(ServiceRegistry services) {
        super.registerServiceProviders(services);
        stream.orElseThrow().tuning().register(services);
    }

    /** Chooses where to read. This is the hook for that, because Debezium calls it at every start, before it creates or reads the slot. */
    @Override
    @SuppressWarnings("rawtypes") // as Debezium declares it
    protected void validateSchemaHistory(
            CommonConnectorConfig config,
            LogPositionValidator validator,
            Offsets<PostgresPartition, PostgresOffsetContext> offsets,
            DatabaseSchema schema,
            Snapshotter snapshotter) {
        PostgresConnectorConfig postgres = (PostgresConnectorConfig) config;
        PostgresPartition partition = offsets.getTheOnlyPartition();
        delivery.orElseThrow().storeUnder(partition.getSourcePartition());
        ContinuityGuard.Start start = stream.orElseThrow()
                .checkContinuity(postgres, snapshotter, smtLink)
                .orElse(null);
        if (start == null) {
            // The task only takes a snapshot, and reads no slot.
            super.validateSchemaHistory(config, validator, offsets, schema, snapshotter);
            return;
        }
        // Debezium's validator is the weaker check. Ask it about the stored offset only if ours found no evidence.
        boolean valid = start.established() || validator.validate(partition, offsets.getTheOnlyOffset(), config);
        // Debezium then gets the chosen offset, or null for none, and that answer instead of a second validation.
        PostgresOffsetContext chosen =
                start.offset().isEmpty() ? null : new PostgresOffsetContext.Loader(postgres).load(start.offset());
        offsets.getOffsets().put(partition, chosen);
        LogPositionValidator decided = (anyPartition, anyOffset, anyConfig) -> valid;
        super.validateSchemaHistory(config, decided, offsets, schema, snapshotter);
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
        return stream.orElseThrow()
                .connect(debezium)
                .orElseThrow(() -> DebeziumSupport.unsupported("connected before the continuity check"));
    }

    @Override
    public List<SourceRecord> doPoll() throws InterruptedException {
        if (stream.filter(TaskStream::isChecked).isEmpty()) {
            throw DebeziumSupport.unsupported("started to read without calling the continuity check");
        }
        delivery.flatMap(TaskDelivery::guard).ifPresent(DeliveryGuard::beforePoll);
        return smtLink.poll(this::readBatch);
    }

    private List<SourceRecord> readBatch() throws InterruptedException {
        List<SourceRecord> records;
        try {
            records = stream.orElseThrow().poll(super::doPoll);
        } catch (RuntimeException e) {
            throw errors.classify(StreamErrors.retriableIfNotReady(e));
        }
        // Only a row change counts as progress, because Debezium sends a heartbeat at every restart.
        if (records.stream().anyMatch(record -> Envelope.isChange(record.valueSchema()))) {
            errors.progressed();
        }
        if (!records.isEmpty()) {
            confirmThrottle.recordsPolled();
        }
        return records;
    }

    /** With exactly-once, Connect calls this after the commit. A dropped record has no metadata, and its offset was not stored. */
    @Override
    public void commitRecord(SourceRecord record, @Nullable RecordMetadata metadata) {
        if (metadata != null) {
            delivery.orElseThrow().acknowledged(record);
        }
    }

    /** Omits {@code super.commit()}, which would confirm the slot in the next poll. The confirmer's own thread does that instead. */
    @Override
    public void commit() throws InterruptedException {
        delivery.ifPresent(TaskDelivery::commit);
        if (confirmThrottle.shouldForward()) {
            stream.flatMap(TaskStream::confirmer).ifPresent(SlotConfirmer::request);
        }
    }

    /** Confirms a last time. Because {@link #commit} omits the super call, Debezium calls this only at the final stop, before {@link #doStop}. */
    @Override
    public void performCommit() {
        stream.flatMap(TaskStream::confirmer).ifPresent(SlotConfirmer::finish);
        continuity.recordPosition();
    }

    /** Ends the stream, at the final stop or before a restart. */
    @Override
    protected void doStop() {
        // Stop the confirmer first, because it uses the connection that Debezium is about to close.
        stream.flatMap(TaskStream::confirmer).ifPresent(SlotConfirmer::close);
        try {
            super.doStop();
        } finally {
            stream.ifPresent(TaskStream::close);
            smtLink.stop();
            continuity.stop();
        }
    }
}
