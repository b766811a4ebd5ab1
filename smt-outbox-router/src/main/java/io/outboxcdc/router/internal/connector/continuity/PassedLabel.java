package io.outboxcdc.router.internal.connector.continuity;

import io.outboxcdc.sql.internal.task.OffsetKey;
import io.outboxcdc.sql.internal.task.PassedTransactions;
import io.outboxcdc.sql.internal.task.PassedTransactions.Bound;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Labels each offset of a stream with the newest sample that the offset has passed. Thread-safe. */
final class PassedLabel {
    private static final int MAX_SAMPLES = 256;

    private final PassedTransactions initial;
    private final long start;
    private final NavigableMap<Long, PassedTransactions> samples = new TreeMap<>();

    PassedLabel(PassedTransactions initial, long start) {
        this.initial = initial;
        this.start = start;
    }

    /** {@code sample} has the oldest running transaction. None from {@code next} on had ended. */
    synchronized void add(Bound sample, long next) {
        // Thin out the samples instead of dropping the oldest, which a long backlog still needs.
        if (samples.size() == MAX_SAMPLES) {
            List<Long> positions = List.copyOf(samples.keySet());
            for (int i = 0; i < positions.size(); i += 2) {
                samples.remove(positions.get(i));
            }
        }
        samples.put(sample.lsn(), new PassedTransactions(initial.from(), sample, next, initial.routing()));
    }

    void addTo(Map<String, Object> offset) {
        at(OffsetKey.COMMIT.number(offset)).addTo(offset);
    }

    /** An offset at the stream's start can be inside a recovery list or a snapshot, and has passed nothing new. */
    private synchronized PassedTransactions at(long position) {
        Map.Entry<Long, PassedTransactions> passed = samples.floorEntry(position);
        return passed == null || position <= start ? initial : passed.getValue();
    }
}
