package io.outboxcdc.pipeline.kafka;

import io.outboxcdc.pipeline.Words;

/**
 * How far a consumer group is behind in a topic.
 *
 * @param records what the group has not committed, over all partitions
 * @param exact whether the records were counted. Otherwise they include transaction markers and aborted records
 * @param stalledSeconds the longest time for which events have waited in a partition without a commit
 */
public record GroupLag(String group, String topic, long records, boolean exact, double stalledSeconds) {

    public GroupLag plus(GroupLag other) {
        return new GroupLag(
                group,
                topic,
                records + other.records,
                exact && other.exact,
                Math.max(stalledSeconds, other.stalledSeconds));
    }

    public String describe() {
        return "group " + group + " has " + (exact ? "" : "up to ") + Words.count(records, "event") + " to read in "
                + topic + (stalledSeconds > 0 ? ", and has not moved for " + Words.duration(stalledSeconds) : "");
    }
}
