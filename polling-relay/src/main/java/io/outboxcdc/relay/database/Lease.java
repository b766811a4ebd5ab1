package io.outboxcdc.relay.database;

/**
 * An instance's ownership of a shard. It ends when the shard's epoch changes.
 *
 * @param epoch incremented each time the shard is acquired
 */
public record Lease(int shard, long epoch) {}
