package io.outboxcdc.health.internal.state;

import io.outboxcdc.admin.internal.state.Lsn;

/** A promotion or restore. {@code position} is the fork, or slightly after it. */
public record Promotion(Lsn position, double secondsAgo) {}
