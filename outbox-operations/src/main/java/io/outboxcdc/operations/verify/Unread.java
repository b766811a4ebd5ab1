package io.outboxcdc.operations.verify;

import org.apache.kafka.common.TopicPartition;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * What a comparison could not read, on either side.
 *
 * @param takenOff see {@link DetachedPartitions}
 * @param behindTransactions partitions whose ends lie behind a transaction that is open
 */
record Unread(List<String> takenOff, Set<TopicPartition> behindTransactions) {

    boolean isNothing() {
        return takenOff.isEmpty() && behindTransactions.isEmpty();
    }

    List<String> notes() {
        List<String> notes = new ArrayList<>();
        if (!takenOff.isEmpty()) {
            notes.add("Not compared: %s, which maintenance detached before a slot confirmed all its events."
                    .formatted(String.join(", ", takenOff)));
        }
        if (!behindTransactions.isEmpty()) {
            notes.add("A producer's transaction is open in %s and hides later records. Retry when it has ended;"
                            .formatted(behindTransactions)
                    + " kafka-transactions.sh find-hanging finds one that hangs.");
        }
        return notes;
    }
}
