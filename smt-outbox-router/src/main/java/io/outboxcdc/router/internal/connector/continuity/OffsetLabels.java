package io.outboxcdc.router.internal.connector.continuity;

import io.outboxcdc.router.internal.connector.acks.AcksLabel;
import io.outboxcdc.router.internal.connector.offset.SourceOffset;
import io.outboxcdc.sql.internal.task.GapRule;
import io.outboxcdc.sql.internal.task.ListPosition;
import io.outboxcdc.sql.internal.task.PassedTransactions;
import io.outboxcdc.sql.internal.task.QuietLabels;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The keys that tie an offset to a server history. Debezium ignores them. */
record OffsetLabels(Map<String, ?> offset) {

    private static final String SYSTEM_ID = ListPosition.SYSTEM_ID;
    private static final String TIMELINE = "outbox_timeline";
    private static final String STREAM = "outbox_stream";
    private static final String SLOT_MAY_LEAD = GapRule.SLOT_MAY_LEAD_LABEL;
    private static final String ABANDONED_FROM = "outbox_abandoned_from";
    private static final String ABANDONED_TO = "outbox_abandoned_to";
    private static final String ABANDONED_AT = "outbox_abandoned_at";
    private static final List<String> ABANDONED = List.of(ABANDONED_FROM, ABANDONED_TO, ABANDONED_AT);
    private static final Duration REPORTED_FOR = Duration.ofDays(7);

    boolean isOfAnotherSystem(ServerSnapshot server) {
        return offset.get(SYSTEM_ID) instanceof String id
                && !ListPosition.systemId(id).equals(server.systemId());
    }

    /** Where the server left the offset's timeline, if it did. */
    Optional<Long> fork(ServerSnapshot server) {
        return Optional.ofNullable(server.forks().get(SourceOffset.number(offset, TIMELINE)));
    }

    boolean slotMayLead() {
        return offset.containsKey(SLOT_MAY_LEAD);
    }

    String stream() {
        return String.valueOf(offset.get(STREAM));
    }

    /**
     * The acknowledgements that this offset lists. Empty if the offset's stream is older than {@code receiptStream}, because the
     * receipt either includes those acknowledgements or has dropped them after a recovery.
     */
    String acksSince(String receiptStream) {
        return offset.get(AcksLabel.NAME) instanceof String acks && stream().compareTo(receiptStream) >= 0 ? acks : "";
    }

    boolean isOfSameStream(Map<String, ?> other) {
        return Objects.equals(offset.get(STREAM), other.get(STREAM));
    }

    /** The labels of the stream that follows this offset. */
    Map<String, Object> next(ServerSnapshot server, boolean slotMayLead, Optional<Decision.Abandoned> abandoned) {
        Map<String, Object> labels = new HashMap<>();
        labels.put(STREAM, Long.toString(server.nowMicros(), Character.MAX_RADIX));
        labels.put(SYSTEM_ID, server.systemId());
        // Omit a standby's timeline, which can change without ending the stream.
        if (!server.standby()) {
            labels.put(TIMELINE, server.timeline());
        }
        if (slotMayLead) {
            labels.put(SLOT_MAY_LEAD, true);
        }
        long nowMillis = server.nowMicros() / 1000;
        if (abandoned.isPresent()) {
            labels.put(ABANDONED_FROM, abandoned.get().from());
            labels.put(ABANDONED_TO, abandoned.get().to());
            labels.put(ABANDONED_AT, nowMillis);
        } else if (nowMillis - SourceOffset.number(offset, ABANDONED_AT) < REPORTED_FOR.toMillis()) {
            ABANDONED.forEach(key -> labels.put(key, SourceOffset.number(offset, key)));
        }
        return labels;
    }

    Map<String, Object> removed() {
        Map<String, Object> plain = new HashMap<>(offset);
        plain.keySet()
                .removeAll(
                        List.of(SYSTEM_ID, TIMELINE, STREAM, SLOT_MAY_LEAD, AcksLabel.NAME, PassedTransactions.LABEL));
        plain.keySet().removeAll(ABANDONED);
        plain.keySet().removeAll(QuietLabels.OF_POSITION);
        return plain;
    }
}
