package io.outboxcdc.router.internal.connector.continuity;

import io.outboxcdc.router.internal.connector.offset.StoredPosition;
import io.outboxcdc.sql.internal.task.OffsetKey;
import org.apache.kafka.connect.source.SourceRecord;

import java.util.List;
import java.util.Map;

/**
 * Bounds the WAL whose events can have reached Kafka. With at-least-once, that can be far beyond the stored offset, and only the task
 * that stored the offset knows how far. Use one instance per task. Not thread-safe.
 */
final class DeliveredExtent {

    private String stream = "";
    private boolean ownsOffset;
    private Map<String, ?> lastPolled = Map.of();
    private long polledUpTo;

    void streamStarted(String id) {
        stream = id;
    }

    void polled(List<SourceRecord> records) {
        for (int i = records.size() - 1; i >= 0; i--) {
            Map<String, ?> offset = records.get(i).sourceOffset();
            if (offset != null) {
                lastPolled = offset;
                return;
            }
        }
    }

    /**
     * Call it before each stream. No delivered transaction ends after the returned LSN, except for a partly delivered one, which
     * puts it just after the previous commit or keepalive. {@link Long#MAX_VALUE} if that is unknown.
     */
    long upTo(Map<String, ?> stored) {
        ownsOffset |= !stream.isEmpty() && stream.equals(OffsetKey.STREAM.text(stored));
        polledUpTo = Math.max(polledUpTo, reach(lastPolled));
        boolean coversAll = OffsetKey.EXACTLY_ONCE.isTrue(stored) && OffsetKey.DELIVERY_GUARD.isTrue(stored);
        return ownsOffset || coversAll ? Math.max(polledUpTo, reach(stored)) : Long.MAX_VALUE;
    }

    private static long reach(Map<String, ?> offset) {
        return StoredPosition.of(offset)
                .map(read ->
                        read.kind() == StoredPosition.Kind.IN_TRANSACTION ? read.commit() + 1 : read.lastMessageEnd())
                .orElse(0L);
    }
}
