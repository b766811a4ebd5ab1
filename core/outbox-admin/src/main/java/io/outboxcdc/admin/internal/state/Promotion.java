package io.outboxcdc.admin.internal.state;

/** A promotion or restore. {@code position} is the fork, or slightly after it. */
public record Promotion(Lsn position, double secondsAgo) {}
