package io.outboxcdc.router.internal.connector.continuity;

import io.debezium.config.Configuration;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.spi.snapshot.Snapshotter;
import io.outboxcdc.router.internal.connector.acks.IdleAcks;
import io.outboxcdc.router.internal.connector.acks.LossDetector;
import io.outboxcdc.router.internal.connector.continuity.Decision.Resume;
import io.outboxcdc.router.internal.connector.continuity.Decision.StartAt;
import io.outboxcdc.router.internal.connector.continuity.Decision.TrustSlot;
import io.outboxcdc.router.internal.connector.offset.SourceOffset;
import io.outboxcdc.router.internal.connector.offset.StoredPosition;
import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.Lsn;
import io.outboxcdc.sql.internal.task.OffsetKey;
import io.outboxcdc.sql.internal.task.ShellCommand;
import io.outboxcdc.sql.internal.task.SlotRow;
import io.outboxcdc.sql.internal.task.TaskReason;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Chooses where each stream of a task starts, and builds its {@link CheckedStream}. For use by the task's thread. */
public final class ContinuityGuard {

    private static final Logger LOG = LoggerFactory.getLogger(ContinuityGuard.class);

    private final DeliveredExtent extent = new DeliveredExtent();
    private volatile Optional<CheckedStream> stream = Optional.empty();
    private Optional<SnapshotOverlap> overlap = Optional.empty();
    private Optional<LossDetector> detector = Optional.empty();
    private Optional<IdleAcks.Store> acksEntry = Optional.empty();
    private boolean exactlyOnce;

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
            Map<String, ?> offset, boolean established, Map<String, ?> stored, long position, boolean skipsAhead) {

        /** {@code seeksSlot} is whether Debezium is told to advance the slot to its offset. */
        static Start decide(StartCheck check, boolean snapshot, boolean seeksSlot) {
            Map<String, Object> stored = StreamLabels.removedFrom(check.stored());
            Decision decision = check.decision();
            long position = decision.position();
            long time = check.server().nowMicros();
            if (decision instanceof Resume) {
                time = StoredPosition.of(stored).orElseThrow().commitMicros();
            } else if (decision instanceof StartAt start) {
                time = start.commitMicros();
            }
            // Debezium derives source.sequence from the last commit, which a keepalive must not change for a duplicate.
            // Advancing the slot to there would fail for a position before the slot.
            long lastCommit = check.resumed()
                    .filter(offset -> !seeksSlot)
                    .map(StoredPosition::lastMessageEnd)
                    .orElse(position);
            long storedLsn =
                    StoredPosition.of(stored).map(StoredPosition::commit).orElse(0L);
            return new Start(
                    snapshot || position == 0 ? stored : SourceOffset.startingAt(stored, position, lastCommit, time),
                    !(decision instanceof TrustSlot),
                    check.stored(),
                    position,
                    !(decision instanceof Resume) && (position == 0 || position > storedLsn));
        }
    }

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
        report(check);

        Map<String, Object> stored = StreamLabels.removedFrom(check.stored());
        boolean unfinished = new ConnectorOffset(stored).isOfUnfinishedSnapshot() && !snapshotTaken();
        boolean snapshot = unfinished || snapshotter.shouldSnapshotData(!stored.isEmpty(), false);
        // Only an existing slot can overlap the snapshot. At position 0, Debezium creates the slot, which then begins
        // exactly at the snapshot.
        if (snapshot && check.decision().position() != 0) {
            overlap = Optional.of(new SnapshotOverlap(config.asMap()));
        }

        Map<String, Object> labels = StreamLabels.of(check);
        labels.putAll(otherLabels);
        String id = OffsetKey.STREAM.text(labels);
        extent.streamStarted(id);
        ReceiptJson.Author author =
                new ReceiptJson.Author(settings.connector(), check.kafka().cluster(), exactlyOnce, id);
        ReceiptWriter receipts = new ReceiptWriter(check, author, detector, acksEntry);
        stream = Optional.of(new CheckedStream(check, snapshot, overlap, extent, receipts, labels));
        return Start.decide(check, snapshot, parsed.slotSeekToKnownOffsetOnStart());
    }

    /** The stream of the last start. */
    public CheckedStream stream() {
        return stream.orElseThrow();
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

    static RetriableException unchecked(SQLException cause) {
        return new RetriableException("Cannot compare the stored offset with the server.", cause);
    }

    private static void report(StartCheck check) {
        StreamSettings settings = check.settings();
        Decision decision = check.decision();
        check.abandoned()
                .ifPresent(range -> LOG.warn(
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
}
