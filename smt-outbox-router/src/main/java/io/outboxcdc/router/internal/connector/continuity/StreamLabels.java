package io.outboxcdc.router.internal.connector.continuity;

import io.outboxcdc.sql.internal.task.ConnectorOffset;
import io.outboxcdc.sql.internal.task.OffsetKey;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The keys that tie an offset to a server history. Debezium ignores them. */
final class StreamLabels {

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

    private StreamLabels() {}

    /** The labels of the stream that follows the check. */
    static Map<String, Object> of(StartCheck check) {
        ServerSnapshot server = check.server();
        Map<String, ?> offset = check.stored();
        Optional<Decision.Abandoned> abandoned = check.abandoned();
        Map<String, Object> labels = new HashMap<>();
        OffsetKey.STREAM.put(labels, Long.toString(server.nowMicros(), Character.MAX_RADIX));
        OffsetKey.SYSTEM_ID.put(labels, server.history().systemId());
        OffsetKey.SLOT.put(labels, check.settings().slot());
        // Omit a standby's timeline, which can change without ending the stream.
        if (!server.standby()) {
            OffsetKey.TIMELINE.put(labels, server.history().timeline());
        }
        if (check.settings().slotMayLead()) {
            OffsetKey.SLOT_MAY_LEAD.put(labels, true);
        }
        if (!new ConnectorOffset(offset).isOfAnotherSystem(server.history().systemId())) {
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

    static Map<String, Object> removedFrom(Map<String, ?> offset) {
        Map<String, Object> plain = new HashMap<>(offset);
        Stream.of(OF_STREAM, ABANDONED, OffsetKey.OF_KEEPALIVE)
                .flatMap(List::stream)
                .forEach(key -> key.removeFrom(plain));
        return plain;
    }
}
