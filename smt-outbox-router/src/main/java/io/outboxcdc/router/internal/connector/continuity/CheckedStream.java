package io.outboxcdc.router.internal.connector.continuity;

import io.outboxcdc.router.internal.connector.offset.QuietOffsets;
import io.outboxcdc.router.internal.connector.offset.QuietRange;
import io.outboxcdc.router.internal.connector.offset.RecordOffset;
import io.outboxcdc.router.internal.connector.offset.SourceOffset;
import io.outboxcdc.router.internal.connector.offset.StoredPosition;
import io.outboxcdc.sql.internal.task.OffsetKey;
import io.outboxcdc.sql.internal.task.PassedTransactions;
import io.outboxcdc.sql.internal.task.TaskCode;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.source.SourceRecord;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One replication stream whose start position was checked. Debezium streams over a different connection than the check used, and
 * after a failover that can be another server. No change is delivered and nothing is confirmed until the server is known to be
 * the same.
 */
final class CheckedStream {

    private final StreamSettings settings;
    private final SlotAttachment attachment;
    private final QuietOffsets quiet;
    private final TransactionSampler sampler;
    private final ReceiptWriter receipts;
    private final Map<String, Object> labels;
    private final AtomicLong batches = new AtomicLong();
    private volatile long start;
    private volatile long confirmed;
    private volatile Map<String, ?> lastStored = Map.of();
    private volatile boolean verified;

    /** {@code start} is 0 if Debezium is about to create the slot. */
    CheckedStream(
            StreamSettings settings,
            StartCheck check,
            ReceiptWriter receipts,
            Map<String, Object> labels,
            long start,
            QuietOffsets quiet,
            TransactionSampler sampler) {
        this.settings = settings;
        this.attachment = new SlotAttachment(settings, check);
        this.quiet = quiet;
        this.sampler = sampler;
        this.receipts = receipts;
        this.labels = new ConcurrentHashMap<>(labels);
        this.start = start;
    }

    void verify(List<SourceRecord> records) throws SQLException {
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

    SlotAttachment attachment() {
        return attachment;
    }

    /** Moves offsets past WAL without events. Only a verified server's keepalives count. */
    List<SourceRecord> advanced(List<SourceRecord> records) {
        if (verified && !records.isEmpty()) {
            batches.incrementAndGet();
            sampler.polled(records);
        }
        return quiet.advanced(records, start, verified ? attachment.quiet() : QuietRange.NONE, attachment.restart());
    }

    boolean isStreaming() throws SQLException {
        try (Session session = Session.plain(settings)) {
            return new ServerReader(session).isStreaming(settings.slot());
        }
    }

    /** The labels of the batch that was just polled. */
    RecordOffset.Labels labels(String safeguardsOff) {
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
     * The offset that may be confirmed to the slot. {@code stored} is ignored unless this stream wrote it, because an earlier
     * stream's offset can be from an abandoned timeline.
     */
    synchronized Map<String, ?> confirmable(Map<String, ?> stored) {
        if (!verified) {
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
