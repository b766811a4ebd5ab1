package io.outboxcdc.health.state;

import io.outboxcdc.pipeline.postgres.slot.Lsn;

/** A promotion or restore. {@code position} is the fork, or slightly after it. */
public record Promotion(Lsn position, double secondsAgo) {}
