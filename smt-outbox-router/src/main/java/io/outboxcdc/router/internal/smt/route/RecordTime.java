package io.outboxcdc.router.internal.smt.route;

import io.outboxcdc.router.internal.smt.decode.OutboxEvent;
import io.outboxcdc.router.internal.smt.decode.OutboxTable;
import io.outboxcdc.router.internal.smt.topic.TopicLimits;
import org.jspecify.annotations.Nullable;

import java.time.Clock;
import java.util.OptionalLong;

/**
 * The timestamp of an event's record.
 *
 * @param millis since 1970; null lets the producer choose
 * @param isRows whether it comes from the row's time column
 * @param replaced whether the row has a time that Kafka would reject
 */
public record RecordTime(@Nullable Long millis, boolean isRows, boolean replaced) {

    /** The broker's {@code message.timestamp.after.max.ms} rejects later timestamps. The producer rejects negative ones. */
    public static final long MAX_AHEAD_MILLIS = 3_600_000;

    static RecordTime of(OutboxEvent event, Clock clock, TopicLimits topic) {
        OutboxTable.TimeColumn time = event.table().timestamp().orElse(null);
        Object value = time == null ? null : time.column().of(event.row());
        if (time == null || value == null) {
            return new RecordTime(captured(event, clock, topic), false, false);
        }
        OptionalLong millis = time.format().millis(value);
        return millis.isPresent() && isTaken(millis.getAsLong(), clock.millis(), topic)
                ? new RecordTime(millis.getAsLong(), true, false)
                : new RecordTime(captured(event, clock, topic), false, true);
    }

    /**
     * The capture time, if the topic accepts it. It comes from the worker's own clock, so it can only be too old, after a wait in
     * the connector's queue.
     */
    private static @Nullable Long captured(OutboxEvent event, Clock clock, TopicLimits topic) {
        return topic.maxAgeMillis() == Long.MAX_VALUE ? event.capturedAt() : safe(event, clock.millis(), topic);
    }

    /** The capture time, or null if the topic would reject it. */
    static @Nullable Long safe(OutboxEvent event, long now, TopicLimits topic) {
        Long millis = event.capturedAt();
        return millis != null && isTaken(millis, now, topic) ? millis : null;
    }

    private static boolean isTaken(long millis, long now, TopicLimits topic) {
        return millis >= 0 && millis <= now + MAX_AHEAD_MILLIS && topic.acceptsTime(millis, now);
    }
}
