package io.outboxcdc.health.state;

import io.outboxcdc.pipeline.Reading;
import io.outboxcdc.pipeline.postgres.table.HeldCount;

import java.time.Duration;
import java.util.Optional;

/**
 * What awaits an operator in one pipeline.
 *
 * @param deadLetters unresolved ones; empty if Kafka is not configured
 * @param parked inbox messages
 * @param inboxWait the longest wait of an inbox message that is not parked
 */
public record Backlog(
        Optional<Reading<Long>> deadLetters, Reading<Long> parked, Reading<HeldCount> held, Duration inboxWait) {

    public static final Reading<Long> NOT_COUNTED = Reading.unknown("not counted yet");
}
