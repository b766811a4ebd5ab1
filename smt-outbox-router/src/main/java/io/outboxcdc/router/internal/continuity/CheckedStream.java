package io.outboxcdc.router.internal.continuity;

import io.outboxcdc.router.internal.offset.LabelledOffset;
import io.outboxcdc.router.internal.offset.SourceOffset;
import io.outboxcdc.router.internal.offset.StoredPosition;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.source.SourceRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * One replication stream whose start was checked. Debezium streams over another connection, which a failover can have led to
 * another server, so no change is delivered and nothing is confirmed until that is ruled out.
 */
final class CheckedStream {

    private static final Logger LOG = LoggerFactory.getLogger(CheckedStream.class);

    private final StreamSettings settings;
    private final ServerFacts server;
    private final SlotRegistry registry;
    private final Map<String, Object> labels;
    private volatile long start;
    private volatile long confirmed;
    private volatile long attempted;
    private volatile boolean verified;

    /** {@code start} is 0 if Debezium is about to create the slot. */
    CheckedStream(
            StreamSettings settings,
            ServerFacts server,
            SlotRegistry registry,
            Map<String, Object> labels,
            long start) {
        this.settings = settings;
        this.server = server;
        this.registry = registry;
        this.labels = labels;
        this.start = start;
    }

    void verify(List<SourceRecord> records) throws SQLException {
        if (verified || records.isEmpty()) {
            return;
        }
        boolean streams = records.stream()
                .map(SourceRecord::sourceOffset)
                .filter(Objects::nonNull)
                .anyMatch(SourceOffset::isOfStream);
        if (!streams && start != 0) {
            return;
        }
        try (Session session = Session.plain(settings)) {
            ServerReader reader = new ServerReader(session);
            ServerFacts.Slot slot = reader.slot(settings.slot()).orElse(null);
            if (slot == null
                    || !reader.startedAt().equals(server.startedAt())
                    || (start != 0 && slot.confirmed() > start && !settings.slotMayLead())
                    || (streams && !slot.active() && !reader.hasWalSenderSince(server.nowMicros()))) {
                throw new RetriableException(
                        "The server or slot " + settings.slot() + " changed while the task connected.");
            }
            if (start == 0) {
                start = slot.confirmed();
            }
            if (streams) {
                registry.recordDelivered(session, settings.slot(), start);
                verified = true;
            }
        }
    }

    boolean isStreaming() throws SQLException {
        try (Session session = Session.plain(settings)) {
            return new ServerReader(session).isStreaming(settings.slot());
        }
    }

    Map<String, ?> labelled(Map<String, ?> offset) {
        return new LabelledOffset(offset, labels, start);
    }

    /** What may be confirmed to the slot. Until this stream stores an offset, Kafka can hold one of an abandoned history. */
    synchronized Map<String, ?> confirmable(Map<String, ?> stored) {
        if (!verified) {
            return Map.of();
        }
        long position = new OffsetLabels(labels).isOfSameStream(stored)
                ? StoredPosition.of(stored).map(StoredPosition::commit).orElse(start)
                : start;
        confirmed = Math.max(confirmed, Math.max(start, position));
        return SourceOffset.startingAt(Map.of(), confirmed, 0);
    }

    /** Tries each position once, because a stopping task has little time. */
    void recordPosition() {
        long position = confirmed;
        if (position <= Math.max(start, attempted)
                || server.registration().isEmpty()
                || server.startedAt().isEmpty()) {
            return;
        }
        attempted = position;
        try (Session session = Session.impatient(settings)) {
            if (new ServerReader(session).startedAt().equals(server.startedAt())) {
                registry.recordDelivered(session, settings.slot(), position);
            }
        } catch (SQLException e) {
            LOG.info(
                    "Cannot record the position of slot {} (SQLSTATE {}). The stored offset has it.",
                    settings.slot(),
                    e.getSQLState());
        }
    }
}
