package io.outboxcdc.router.internal.connector.continuity;

import io.outboxcdc.router.internal.connector.offset.LsnTally;
import io.outboxcdc.router.internal.connector.offset.QuietOffsets;
import io.outboxcdc.router.internal.connector.offset.QuietRange;
import io.outboxcdc.router.internal.connector.offset.RecordOffset;
import io.outboxcdc.router.internal.connector.offset.ResumePoint;
import io.outboxcdc.router.internal.connector.offset.SourceOffset;
import io.outboxcdc.router.internal.connector.offset.StoredPosition;
import io.outboxcdc.router.internal.smt.decode.Envelope;
import io.outboxcdc.sql.internal.task.OffsetKey;
import io.outboxcdc.sql.internal.task.PassedTransactions;
import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.source.SourceRecord;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One replication stream whose start position was checked. Debezium streams over a different connection than the check used, and
 * after a failover that can be another server. No change is delivered and nothing is confirmed until the server is known to be
 * the same. For use by the task's thread, except for {@link #confirmable} and {@link #recordPosition}.
 */
public final class CheckedStream {

    private static final long SNAPSHOT_CHECK_NANOS = Duration.ofSeconds(1).toNanos();

    private final StreamSettings settings;
    private final SlotAttachment attachment;
    private final QuietOffsets quiet;
    private final TransactionSampler sampler;
    private final ReceiptWriter receipts;
    private final Map<String, Object> labels;
    private final AtomicLong batches = new AtomicLong();
    private final DeliveredExtent extent;
    private final LsnTally tally = new LsnTally();
    private final Optional<ResumePoint> resumePoint;
    private final Optional<SnapshotOverlap> overlap;
    private final boolean snapshotting;
    private Optional<EarlierRows> uncheckedSnapshot;
    private boolean snapshotQueued;
    private long checkedNanos;
    private volatile long start; // 0 until Debezium has created the slot
    private volatile long confirmed;
    private volatile Map<String, ?> lastStored = Map.of();
    private volatile boolean verified;

    /** {@code overlap} is of this stream's snapshot, if it takes one on an existing slot, or else of an earlier one. */
    CheckedStream(
            StartCheck check,
            boolean snapshot,
            Optional<SnapshotOverlap> overlap,
            DeliveredExtent extent,
            ReceiptWriter receipts,
            Map<String, Object> labels) {
        this.overlap = overlap;
        this.extent = extent;
        this.receipts = receipts;
        this.labels = new ConcurrentHashMap<>(labels);
        settings = check.settings();
        attachment = new SlotAttachment(check);
        quiet = new QuietOffsets(check.resumed());
        sampler = new TransactionSampler(check);
        start = check.decision().position();
        snapshotting = snapshot && start != 0;
        uncheckedSnapshot = check.snapshotRows();
        resumePoint = !snapshot && check.decision() instanceof Decision.Resume
                ? ResumePoint.of(StreamLabels.removedFrom(check.stored()))
                : Optional.empty();
    }

    /** Returns the polled records that Kafka does not have yet. */
    public List<SourceRecord> undelivered(List<SourceRecord> polled) {
        try {
            checkSnapshot(polled);
            if (snapshotting) {
                return snapshotPart(polled, overlap.orElseThrow());
            }
            verify(polled);
        } catch (SQLException e) {
            throw ContinuityGuard.unchecked(e);
        }
        List<SourceRecord> records = tally.completed(polled);
        if (resumePoint.isPresent()) {
            records = resumePoint.get().undelivered(records);
        }
        if (overlap.isPresent()) {
            records = overlap.get().unpublished(records);
        }
        if (verified && !records.isEmpty()) {
            batches.incrementAndGet();
            sampler.polled(records);
        }
        // Only a verified server's keepalives count.
        records = quiet.advanced(records, start, verified ? attachment.quiet() : QuietRange.NONE, attachment.restart());
        extent.polled(records);
        return records;
    }

    private void verify(List<SourceRecord> records) throws SQLException {
        if (verified || records.isEmpty()) {
            return;
        }
        SlotAttachment.State state = attachment.state();
        boolean streams = state != SlotAttachment.State.CONNECTING
                && records.stream()
                        .map(SourceRecord::sourceOffset)
                        .filter(Objects::nonNull)
                        .anyMatch(offset -> !SourceOffset.isOfSnapshotRow(offset));
        if (!streams && start != 0) {
            return;
        }
        try (Session session = Session.plain(settings)) {
            ServerSnapshot.Slot slot = attachment.sample(session).orElse(null);
            if (slot == null
                    || (start != 0 && slot.confirmed() > start && !settings.slotMayLead())
                    || state == SlotAttachment.State.ELSEWHERE) {
                throw new RetriableException(TaskCode.SERVER_CHANGED.message(
                        "The server or slot " + settings.slot() + " changed while the task connected."));
            }
            if (start == 0) {
                start = slot.confirmed();
            }
            if (streams) {
                labelFirstStream(session);
                sampler.start(session, start);
                receipts.start(session, start);
                verified = true;
            }
        }
    }

    /** Not at the start, because Debezium may create the publication after that. */
    private void labelFirstStream(Session session) throws SQLException {
        if (!OffsetKey.PUBLISHED_SINCE.isIn(labels)) {
            session.ifAllowed("SELECT " + PassedTransactions.OLDEST_RUNNING, row -> row.getLong(1))
                    .ifPresent(xid -> OffsetKey.PUBLISHED_SINCE.put(labels, xid));
        }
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
            try (Session session = Session.plain(settings)) {
                snapshotQueued = new ServerReader(session).isStreaming(settings.slot());
            }
            checkedNanos = System.nanoTime();
        }
        return snapshot.snapshotPart(polled);
    }

    public StreamSettings settings() {
        return settings;
    }

    public SlotAttachment attachment() {
        return attachment;
    }

    public boolean lacksReceipt() {
        return receipts.lacksReceipt();
    }

    /** The labels of the batch that was just polled. */
    public RecordOffset.Labels labels(String safeguardsOff) {
        long from = start;
        Optional<PassedLabel> passed = sampler.label();
        return offset -> {
            SourceOffset.fillIn(offset, from);
            offset.putAll(labels);
            OffsetKey.BATCHES.put(offset, batches.get());
            OffsetKey.ACKS.putUnlessEmpty(offset, receipts.acksLabel());
            OffsetKey.SAFEGUARDS_OFF.putUnlessEmpty(offset, safeguardsOff);
            passed.ifPresent(label -> label.addTo(offset));
        };
    }

    /**
     * The offset that may be confirmed to the slot, or empty. {@code stored} is ignored unless this stream wrote it, because an
     * earlier stream's offset can be from an abandoned timeline.
     */
    public synchronized Map<String, ?> confirmable(Map<String, ?> stored) {
        if (!verified || stored.isEmpty()) {
            return Map.of();
        }
        if (OffsetKey.STREAM.text(stored).equals(OffsetKey.STREAM.text(labels))) {
            lastStored = stored;
        }
        long position =
                StoredPosition.of(lastStored).map(StoredPosition::commit).orElse(start);
        confirmed = Math.max(confirmed, Math.max(start, position));
        receipts.recordAhead(confirmed);
        return SourceOffset.startingAt(Map.of(), confirmed, 0);
    }

    void recordPosition() {
        sampler.stop();
        receipts.stop(verified ? Math.max(start, confirmed) : 0, lastStored);
    }
}
