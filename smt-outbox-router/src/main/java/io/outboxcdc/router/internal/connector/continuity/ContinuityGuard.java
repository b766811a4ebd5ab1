package io.outboxcdc.router.internal.connector.continuity;

import io.debezium.config.Configuration;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.spi.snapshot.Snapshotter;
import io.outboxcdc.router.internal.connector.acks.IdleAcks;
import io.outboxcdc.router.internal.connector.acks.LossDetector;
import io.outboxcdc.router.internal.connector.continuity.Decision.Abandoned;
import io.outboxcdc.router.internal.connector.continuity.Decision.Resume;
import io.outboxcdc.router.internal.connector.continuity.Decision.StartAt;
import io.outboxcdc.router.internal.connector.continuity.Decision.TrustSlot;
import io.outboxcdc.router.internal.connector.offset.LsnTally;
import io.outboxcdc.router.internal.connector.offset.QuietOffsets;
import io.outboxcdc.router.internal.connector.offset.RecordOffset;
import io.outboxcdc.router.internal.connector.offset.ResumePoint;
import io.outboxcdc.router.internal.connector.offset.SourceOffset;
import io.outboxcdc.router.internal.connector.offset.StoredPosition;
import io.outboxcdc.router.internal.smt.decode.Envelope;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.OffsetKey;
import io.outboxcdc.sql.internal.task.ShellCommand;
import io.outboxcdc.sql.internal.task.SlotRow;
import io.outboxcdc.sql.internal.task.TaskReason;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.source.SourceRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Chooses where each stream of a task starts, and filters and labels its records accordingly. For use by the task's thread. */
public final class ContinuityGuard {

    private static final Logger LOG = LoggerFactory.getLogger(ContinuityGuard.class);
    private static final long SNAPSHOT_CHECK_NANOS = Duration.ofSeconds(1).toNanos();

    private final DeliveredExtent extent = new DeliveredExtent();
    private volatile Optional<CheckedStream> stream = Optional.empty();
    private Optional<ResumePoint> resumePoint = Optional.empty();
    private Optional<SnapshotOverlap> overlap = Optional.empty();
    private Optional<EarlierRows> uncheckedSnapshot = Optional.empty();
    private LsnTally tally = new LsnTally();
    private Optional<LossDetector> detector = Optional.empty();
    private Optional<IdleAcks.Store> acksEntry = Optional.empty();
    private boolean exactlyOnce;
    private boolean lacksReceipt;
    private boolean snapshotting;
    private boolean snapshotQueued;
    private long checkedNanos;

    /**
     * How Debezium is to start.
     *
     * @param offset replaces the stored one; empty for none
     * @param established false if the slot is trusted without evidence
     * @param stored the offset that Kafka has, with its labels
     * @param position where the stream starts; 0 at the slot's creation
     * @param skipsAhead whether that is after the stored offset
     */
    public record Start(
            Map<String, ?> offset, boolean established, Map<String, ?> stored, long position, boolean skipsAhead) {}

    /**
     * Sets the detector for data loss in Kafka. To be called before the first start. Without a detector, the task's receipts
     * prove nothing about Kafka.
     */
    public void deliverTo(Optional<LossDetector> kafka, Optional<IdleAcks.Store> entry, boolean transactional) {
        acksEntry = entry;
        detector = kafka;
        exactlyOnce = transactional;
    }

    /** The configuration for Debezium. After a snapshot it disables snapshots, so that the reconnect does not take another. */
    public Configuration effective(Configuration config) {
        return snapshotTaken() ? config.edit().with("snapshot.mode", "no_data").build() : config;
    }

    /** Throws a {@link RetriableException} to wait, and a {@link ConnectException} if reading would skip events. */
    public Start start(
            Configuration config,
            PostgresConnectorConfig parsed,
            Snapshotter snapshotter,
            Supplier<Map<String, ?>> storedOffset,
            Map<String, Object> otherLabels) {
        StreamSettings settings = StreamSettings.of(config, parsed);
        detector.ifPresent(kafka -> kafka.failWith(
                loss -> StartCheck.failure(settings, Continuity.lostByKafka(TaskReason.KAFKA_LOST, loss))));
        StartCheck check;
        try {
            check = StartCheck.run(settings, storedOffset, extent, snapshotter, detector);
        } catch (SQLException e) {
            throw unchecked(e);
        }
        lacksReceipt = check.server().registration().isPresent()
                && (detector.isEmpty()
                        || check.server().standby()
                        || !check.registry().takesReceipts());
        StreamLabels previous = new StreamLabels(check.stored());
        Map<String, Object> stored = previous.removed();
        Decision decision = check.decision();
        long position = decision.position();
        long time = check.server().nowMicros();
        Optional<Abandoned> abandoned = Optional.empty();
        Optional<StoredPosition> resumed = Optional.empty();
        if (decision instanceof Resume) {
            resumed = StoredPosition.of(check.stored()).filter(offset -> offset.commit() == position);
            time = StoredPosition.of(stored).orElseThrow().commitMicros();
        } else if (decision instanceof StartAt start) {
            time = start.commitMicros();
            abandoned = start.abandoned();
        }
        report(settings, decision, abandoned);

        Map<String, Object> labels = previous.next(check.server(), settings, abandoned);
        labels.putAll(otherLabels);
        String id = OffsetKey.STREAM.text(labels);
        extent.streamStarted(id);
        ReceiptWriter receipts = new ReceiptWriter(
                settings,
                check,
                new ReceiptJson.Author(settings.connector(), check.kafka().cluster(), exactlyOnce, id),
                detector,
                acksEntry,
                Optional.ofNullable(config.getString("topic.heartbeat.name"))
                        .filter(name -> !name.isBlank())
                        .orElse(config.getString("topic.heartbeat.prefix", "__debezium-heartbeat") + "."));
        TransactionSampler sampler = new TransactionSampler(settings, check);
        stream = Optional.of(
                new CheckedStream(settings, check, receipts, labels, position, new QuietOffsets(resumed), sampler));
        boolean unfinished = new ConnectorOffset(stored).isOfUnfinishedSnapshot() && !snapshotTaken();
        boolean snapshot = unfinished || snapshotter.shouldSnapshotData(!stored.isEmpty(), false);
        // Only an existing slot can overlap the snapshot. At position 0, Debezium creates the slot, which then begins
        // exactly at the snapshot.
        snapshotting = snapshot && position != 0;
        snapshotQueued = false;
        uncheckedSnapshot = check.snapshotRows();
        if (snapshotting) {
            overlap = Optional.of(new SnapshotOverlap(config.asMap()));
        }
        tally = new LsnTally();
        resumePoint = !snapshot && decision instanceof Resume ? ResumePoint.of(stored) : Optional.empty();
        // Debezium derives source.sequence from the last commit, which a keepalive must not change for a duplicate. It
        // also advances the slot to there if told to, which fails for a position before the slot.
        long lastCommit = resumed.filter(offset -> !parsed.slotSeekToKnownOffsetOnStart())
                .map(StoredPosition::lastMessageEnd)
                .orElse(position);
        long storedLsn = StoredPosition.of(stored).map(StoredPosition::commit).orElse(0L);
        return new Start(
                snapshot || position == 0 ? stored : SourceOffset.startingAt(stored, position, lastCommit, time),
                !(decision instanceof TrustSlot),
                check.stored(),
                position,
                !(decision instanceof Resume) && (position == 0 || position > storedLsn));
    }

    /** For the replication connection of the last start; empty if Debezium has not called the check. */
    public Optional<SlotAttachment> attachment() {
        return stream.map(CheckedStream::attachment);
    }

    /** Whether the last start found a registered slot for which it cannot keep a receipt. */
    public boolean lacksReceipt() {
        return lacksReceipt;
    }

    /** Suspends retention, and returns the failure for a gap that another check has found. */
    public static ConnectException gap(StreamSettings settings, String problem) throws SQLException {
        try (Session session = Session.plain(settings)) {
            RegistryTables registry = RegistryTables.find(session, settings);
            Decision.Fail gap = Decision.Fail.gap(TaskReason.STATE_MISMATCH, problem);
            return StartCheck.failure(settings, gap, registry, registry.read(session, settings.slot()));
        }
    }

    /** Suspends retention until a recovery has compared the outbox with Kafka, and lets the task continue. */
    public static void markReplayPending(Session session, StreamSettings settings) throws SQLException {
        RegistryTables registry = RegistryTables.find(session, settings);
        Optional<SlotRow> registration = registry.read(session, settings.slot());
        if (registration.isPresent()) {
            registry.markReplayPending(session, settings.slot(), registration.get());
        }
    }

    /** Returns the polled records that Kafka does not have yet. */
    public List<SourceRecord> undelivered(List<SourceRecord> polled) {
        if (stream.isEmpty()) {
            return polled;
        }
        try {
            checkSnapshot(polled);
            if (snapshotting) {
                return snapshotPart(polled, overlap.orElseThrow());
            }
            stream.get().verify(polled);
        } catch (SQLException e) {
            throw unchecked(e);
        }
        List<SourceRecord> records = tally.completed(polled);
        List<SourceRecord> following =
                resumePoint.map(point -> point.undelivered(records)).orElse(records);
        List<SourceRecord> advanced = stream.get()
                .advanced(
                        overlap.map(snapshot -> snapshot.unpublished(following)).orElse(following));
        extent.polled(advanced);
        return advanced;
    }

    /** The labels of the batch that was just polled. A task that only takes a snapshot has no stream. */
    public RecordOffset.Labels labels(String safeguardsOff) {
        return stream.map(checked -> checked.labels(safeguardsOff))
                .orElse(offset -> OffsetKey.SAFEGUARDS_OFF.putUnlessEmpty(offset, safeguardsOff));
    }

    /** What may be confirmed to the slot, given the offset that Kafka has committed; empty for nothing. For any thread. */
    public Map<String, ?> confirmable(Map<String, ?> stored) {
        return stream.filter(checked -> !stored.isEmpty())
                .<Map<String, ?>>map(checked -> checked.confirmable(stored))
                .orElse(Map.of());
    }

    /**
     * Records the delivered position. Call it before the slot is released: an inactive slot that is past its recorded position
     * looks advanced.
     */
    public void recordPosition() {
        stream.ifPresent(CheckedStream::recordPosition);
    }

    /** To be called once Debezium has stopped streaming. */
    public void stop() {
        recordPosition();
        stream = Optional.empty();
    }

    private boolean snapshotTaken() {
        return overlap.filter(SnapshotOverlap::isFinished).isPresent();
    }

    /** A row change that is not from the snapshot shows that the snapshot was empty. */
    private void checkSnapshot(List<SourceRecord> polled) throws SQLException {
        if (uncheckedSnapshot.isEmpty()
                || polled.stream().noneMatch(record -> Envelope.isChange(record.valueSchema()))) {
            return;
        }
        if (polled.stream().anyMatch(SnapshotOverlap::isSnapshotRow)) {
            uncheckedSnapshot.get().requireChosenSnapshot();
        }
        uncheckedSnapshot = Optional.empty();
    }

    private List<SourceRecord> snapshotPart(List<SourceRecord> polled, SnapshotOverlap snapshot) throws SQLException {
        if (snapshot.isFinished() || (snapshotQueued && polled.isEmpty())) {
            snapshot.finish();
            throw new RetriableException("The snapshot is complete. Reconnecting to stream from the slot's position.");
        }
        // On an idle database no record shows that streaming has started, so ask the server.
        if (polled.isEmpty() && Math.abs(System.nanoTime() - checkedNanos) > SNAPSHOT_CHECK_NANOS) {
            snapshotQueued = stream.orElseThrow().isStreaming();
            checkedNanos = System.nanoTime();
        }
        return snapshot.snapshotPart(polled);
    }

    private static void report(StreamSettings settings, Decision decision, Optional<Abandoned> abandoned) {
        abandoned.ifPresent(range -> LOG.warn(
                "HISTORY_DIVERGED: After a failover or restore, the server lacks WAL that was delivered between {} and {}. To list the events"
                        + " that only Kafka has, run: {}",
                new Lsn(range.from()),
                new Lsn(range.to()),
                ShellCommand.outboxctl("verify", settings.connector())));
        if (decision instanceof TrustSlot) {
            LOG.warn(
                    "Slot {} is past the stored offset. Only lsn.flush.mode=connector with the default"
                            + " offset.mismatch.strategy can rule out a gap.",
                    settings.slot());
        }
        String from = decision.position() == 0 ? "its creation" : new Lsn(decision.position()).toString();
        LOG.info("Reading slot {} from {}", settings.slot(), from);
    }

    private static RetriableException unchecked(SQLException cause) {
        return new RetriableException("Cannot compare the stored offset with the server.", cause);
    }
}
