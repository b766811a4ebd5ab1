package io.outboxcdc.health.state;

import io.outboxcdc.sql.internal.task.Lsn;

/** A promotion or restore. {@code position} is the fork, or slightly after it. */
public record Promotion(Lsn position, double secondsAgo) {}
