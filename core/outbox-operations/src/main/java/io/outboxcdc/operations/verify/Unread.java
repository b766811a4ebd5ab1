package io.outboxcdc.operations.verify;

import org.apache.kafka.common.TopicPartition;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** What a comparison could not read: {@link DetachedPartitions}, and Kafka partitions with an open transaction. */
record Unread(List<String> detached, Set<TopicPartition> openTransactions) {

    boolean isNothing() {
        return detached.isEmpty() && openTransactions.isEmpty();
    }

    List<String> notes() {
        List<String> notes = new ArrayList<>();
        if (!detached.isEmpty()) {
            notes.add("Not compared: %s, which maintenance detached before a slot confirmed all its events."
                    .formatted(String.join(", ", detached)));
        }
        if (!openTransactions.isEmpty()) {
            notes.add("A producer's transaction is open in %s and hides later records. Retry when it has ended;"
                            .formatted(openTransactions)
                    + " kafka-transactions.sh find-hanging finds one that hangs.");
        }
        return notes;
    }
}
