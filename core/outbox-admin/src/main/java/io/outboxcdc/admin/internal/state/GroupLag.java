package io.outboxcdc.admin.internal.state;

/**
 * How far a consumer group is behind in a topic.
 *
 * @param records what read_committed consumers can read and the group has not committed, over all partitions. The marker
 *     that ends a transaction counts as one, so a group that is up to date can have one for each partition.
 */
public record GroupLag(String group, String topic, long records) {}
