package io.outboxcdc.admin.internal.state;

/**
 * How a server that was promoted or restored became what it is.
 *
 * @param position where its WAL leaves that of the former primary, or a little later: what it wrote first is not told apart
 * @param secondsAgo when that was
 */
public record Promotion(Lsn position, double secondsAgo) {}
