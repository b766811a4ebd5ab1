package io.outboxcdc.router.internal.connector.acks;

import java.util.HashMap;
import java.util.Map;

/** The offset that each partition has reached after a task's writes, or is about to reach. Not thread-safe. */
public final class PartitionEnds {

    /** Indexed by partition. An end of 0 means that the task has not written there. */
    static final class Topic {
        final String id;
        final long[] ends;
        private final boolean[] inTransaction;

        Topic(String id, long[] ends) {
            this.id = id;
            this.ends = ends;
            inTransaction = new boolean[ends.length];
        }
    }

    final Map<String, Topic> topics = new HashMap<>();

    /** Counts a record of the next transaction. The first record in a partition also counts the commit marker. */
    public void expectRecord(String topic, int partition) {
        Topic known = topics.get(topic);
        if (known != null && partition < known.ends.length) {
            known.ends[partition] += known.inTransaction[partition] ? 1 : 2;
            known.inTransaction[partition] = true;
        }
    }
}
