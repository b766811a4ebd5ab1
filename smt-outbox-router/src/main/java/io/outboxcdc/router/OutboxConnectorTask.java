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
import io.outboxcdc.router.internal.decode.Envelope;
import io.outboxcdc.router.internal.delivery.DeliveryGuard;
import io.outboxcdc.router.internal.delivery.StreamErrors;
import io.outboxcdc.router.internal.offset.CommitThrottle;
import io.outboxcdc.router.internal.offset.LsnTally;
import io.outboxcdc.router.internal.offset.ResumePoint;
import io.outboxcdc.router.internal.offset.SourceOffset;
import io.outboxcdc.router.internal.tuning.BacklogPacer;
import io.outboxcdc.router.internal.tuning.IdentityRecord;
import io.outboxcdc.router.internal.tuning.StreamTuning;
import org.apache.kafka.connect.source.SourceRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The task of {@link OutboxConnector}: has Debezium read from the last commit, and leaves out what was delivered of the
 * transaction after it. Fails with the cause where Debezium's task would stall. Made and called by Kafka Connect alone.
 */
public final class OutboxConnectorTask extends PostgresConnectorTask {

    private static final Logger LOG = LoggerFactory.getLogger(OutboxConnectorTask.class);

    private final StreamErrors errors = new StreamErrors(System::nanoTime);
    private final CommitThrottle commits = new CommitThrottle(System::nanoTime);
    private volatile Optional<DeliveryGuard> guard = Optional.empty();
    private volatile Optional<ResumePoint> resumePoint = Optional.empty();
    private volatile Optional<BacklogPacer> pacer = Optional.empty();
    private volatile Map<String, Object> offsetLabels = Map.of();
    private volatile LsnTally tally = new LsnTally();

    /** Made by Connect. */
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
        Configuration config = TaskExtensions.addTo(stored);
        // The producer, and so the guard, outlives Debezium's own restarts.
        if (offsetLabels.isEmpty()) {
            guard = DeliveryGuard.install(this, context, config.asMap());
            offsetLabels = DeliveryGuard.offsetLabel(guard.isPresent());
        }
        errors.connecting();
        ChangeEventSourceCoordinator<PostgresPartition, PostgresOffsetContext> started = super.start(config);
        pacer = StreamTuning.apply(started, config.getInteger(CommonConnectorConfig.MAX_BATCH_SIZE));
        return started;
    }

    /**
     * Debezium calls this at each start, also at those that it makes by itself after an error, and before it reads. Its own check
     * has to see the offset as it is stored: by that it refuses a slot which was made anew.
     */
    @Override
    @SuppressWarnings("rawtypes") // as Debezium declares it
    protected void validateSchemaHistory(
            CommonConnectorConfig config,
            LogPositionValidator validator,
            Offsets<PostgresPartition, PostgresOffsetContext> offsets,
            DatabaseSchema schema,
            Snapshotter snapshotter) {
        super.validateSchemaHistory(config, validator, offsets, schema, snapshotter);

        PostgresPartition partition = offsets.getTheOnlyPartition();
        // A snapshot sets a position of its own.
        boolean readsOn = offsets.getTheOnlyOffset() != null && !snapshotter.shouldSnapshotData(true, false);
        tally = new LsnTally();
        resumePoint = readsOn
                ? Optional.ofNullable(context.offsetStorageReader().offset(partition.getSourcePartition()))
                        .flatMap(ResumePoint::of)
                : Optional.empty();
        resumePoint.ifPresent(point -> {
            LOG.info(
                    "Reading from the last commit, and delivering what follows LSN {}",
                    point.stored().get(SourceOffset.LSN));
            offsets.getOffsets()
                    .put(
                            partition,
                            new PostgresOffsetContext.Loader((PostgresConnectorConfig) config)
                                    .load(point.lastCommit()));
        });
    }

    @Override
    public List<SourceRecord> doPoll() throws InterruptedException {
        guard.ifPresent(DeliveryGuard::beforePoll);
        List<SourceRecord> records = tally.completed(readStream());
        List<SourceRecord> undelivered =
                resumePoint.map(point -> point.undelivered(records)).orElse(records);
        // Heartbeats prove nothing: Debezium sends one at every restart.
        if (undelivered.stream().anyMatch(record -> Envelope.isChange(record.valueSchema()))) {
            errors.progressed();
        }
        if (!undelivered.isEmpty()) {
            commits.recordsPolled();
        }
        return IdentityRecord.copiesOf(undelivered);
    }

    @Override
    public void commit() throws InterruptedException {
        if (commits.shouldForward()) {
            super.commit();
        }
    }

    private List<SourceRecord> readStream() throws InterruptedException {
        if (pacer.isPresent()) {
            pacer.get().beforePoll();
        }
        try {
            List<SourceRecord> records = super.doPoll();
            pacer.ifPresent(present -> present.polled(records));
            return records;
        } catch (RuntimeException e) {
            throw errors.classify(e);
        }
    }
}
