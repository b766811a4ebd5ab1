package io.outboxcdc.health.internal.state;

import io.outboxcdc.admin.internal.state.HeldCount;
import io.outboxcdc.admin.internal.state.Reading;

import java.util.Optional;

/**
 * What awaits an operator in one pipeline.
 *
 * @param deadLetters unresolved ones; empty if Kafka is not configured
 * @param parked inbox messages
 */
public record Backlog(Optional<Reading<Long>> deadLetters, Reading<Long> parked, Reading<HeldCount> held) {

    public static final Reading<Long> NOT_COUNTED = Reading.unknown("not counted yet");
}
