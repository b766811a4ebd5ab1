package io.outboxcdc.router.internal.connector.continuity;

import io.outboxcdc.sql.internal.task.OffsetFacts;
import io.outboxcdc.sql.internal.task.OffsetKey;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The keys that tie an offset to a server history. Debezium ignores them. */
record OffsetLabels(Map<String, ?> offset) {

    private static final List<OffsetKey> ABANDONED =
            List.of(OffsetKey.ABANDONED_FROM, OffsetKey.ABANDONED_TO, OffsetKey.ABANDONED_AT);
    private static final List<OffsetKey> OF_STREAM = List.of(
            OffsetKey.SYSTEM_ID,
            OffsetKey.TIMELINE,
            OffsetKey.SLOT,
            OffsetKey.STREAM,
            OffsetKey.SLOT_MAY_LEAD,
            OffsetKey.ACKS,
            OffsetKey.PUBLISHED_SINCE,
            OffsetKey.PASSED,
            OffsetKey.PASSED_XMAX);
    private static final Duration REPORTED_FOR = Duration.ofDays(7);

    /** Where the server left the offset's timeline, if it did. */
    Optional<Long> fork(ServerSnapshot server) {
        return Optional.ofNullable(server.forks().get(OffsetKey.TIMELINE.number(offset)));
    }

    /** The slot that the offset was read from, if it is known to differ from the given one. */
    Optional<String> slotOtherThan(String slot) {
        return Optional.of(OffsetKey.SLOT.text(offset)).filter(name -> !name.isEmpty() && !name.equals(slot));
    }

    boolean slotMayLead() {
        return OffsetKey.SLOT_MAY_LEAD.isIn(offset);
    }

    /**
     * The acknowledgements that this offset lists. Empty if the offset's stream is older than {@code receiptStream}, because the
     * receipt either includes those acknowledgements or has dropped them after a recovery.
     */
    String acksSince(String receiptStream) {
        return OffsetKey.STREAM.text(offset).compareTo(receiptStream) >= 0 ? OffsetKey.ACKS.text(offset) : "";
    }

    /** The labels of the stream that follows this offset. */
    Map<String, Object> next(ServerSnapshot server, StreamSettings settings, Optional<Decision.Abandoned> abandoned) {
        Map<String, Object> labels = new HashMap<>();
        OffsetKey.STREAM.put(labels, Long.toString(server.nowMicros(), Character.MAX_RADIX));
        OffsetKey.SYSTEM_ID.put(labels, server.systemId());
        OffsetKey.SLOT.put(labels, settings.slot());
        // Omit a standby's timeline, which can change without ending the stream.
        if (!server.standby()) {
            OffsetKey.TIMELINE.put(labels, server.timeline());
        }
        if (settings.slotMayLead()) {
            OffsetKey.SLOT_MAY_LEAD.put(labels, true);
        }
        if (!new OffsetFacts(offset).isOfAnotherSystem(server.systemId())) {
            OffsetKey.PUBLISHED_SINCE.findNumber(offset).ifPresent(xid -> OffsetKey.PUBLISHED_SINCE.put(labels, xid));
        }
        long nowMillis = server.nowMicros() / 1000;
        if (abandoned.isPresent()) {
            OffsetKey.ABANDONED_FROM.put(labels, abandoned.get().from());
            OffsetKey.ABANDONED_TO.put(labels, abandoned.get().to());
            OffsetKey.ABANDONED_AT.put(labels, nowMillis);
        } else if (nowMillis - OffsetKey.ABANDONED_AT.number(offset) < REPORTED_FOR.toMillis()) {
            ABANDONED.forEach(key -> key.put(labels, key.number(offset)));
        }
        return labels;
    }

    Map<String, Object> removed() {
        Map<String, Object> plain = new HashMap<>(offset);
        Stream.of(OF_STREAM, ABANDONED, OffsetKey.OF_KEEPALIVE)
                .flatMap(List::stream)
                .forEach(key -> key.removeFrom(plain));
        return plain;
    }
}
