package io.outboxcdc.router.internal.connector.acks;

import io.outboxcdc.sql.internal.task.AcksEntry;

import java.time.Clock;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Keeps the offsets of a stream without a receipt small. It copies all acknowledgements to the {@link AcksEntry}, and lets the offsets
 * omit them only after it has read that back from Kafka. Only {@link #stop} may be called concurrently.
 */
public final class IdleAcks {

    /** The task's access to its {@link AcksEntry}. */
    public interface Store {
        /** Connect stores it with the next offset. Never blocks. */
        void write(AcksEntry entry);

        /** What Kafka has committed. It can wait for any open transaction in the offsets topic. */
        AcksEntry read();
    }

    /** What idle partitions may add to each offset. A pipeline with few partitions never needs the entry. */
    private static final int MAX_IDLE_BYTES = 256;

    private final LossDetector detector;
    private final Predicate<String> covers;
    private final Store store;
    private final Clock clock;
    private String previous = "";
    private AcksEntry referenced = AcksEntry.NONE;
    private AcksEntry written = AcksEntry.NONE;
    private boolean stopped;

    public IdleAcks(LossDetector detector, Predicate<String> covers, Store store, Clock clock) {
        this.detector = detector;
        this.covers = covers;
        this.store = store;
        this.clock = clock;
    }

    /** Call it at intervals. A partition is idle if it has had no record since the previous call. */
    public void refresh() {
        if (written.equals(referenced) && hasManyIdlePartitions()) {
            write(store.read());
        } else if (!written.equals(AcksEntry.NONE)) {
            compare(store.read());
        }
    }

    /** After this, the label and the entry belong to the next stream. */
    public synchronized void stop() {
        stopped = true;
    }

    private boolean hasManyIdlePartitions() {
        PartitionEnds ends = detector.ends(false);
        // A starting task ignores a topic without an id, so the offsets must go on listing it.
        ends.topics.values().removeIf(topic -> topic.id.isEmpty());
        AcksLabel ofActive = AcksLabel.after(new AcksEntry(referenced.number(), previous), covers);
        previous = new AcksLabel(covers, Map.of()).text(ends);
        return detector.label().text(ends).length() - ofActive.text(ends).length() > MAX_IDLE_BYTES;
    }

    private synchronized void write(AcksEntry stored) {
        if (!stopped) {
            // The clock keeps the numbers growing after a recovery has deleted the entry.
            long number = Math.max(clock.millis(), Math.max(stored.number(), written.number()) + 1);
            AcksEntry next = new AcksEntry(number, previous);
            store.write(next);
            written = next;
        }
    }

    private synchronized void compare(AcksEntry stored) {
        if (stopped) {
            return;
        }
        if (stored.number() < referenced.number()) {
            // Kafka has lost the entry, or a worker that was frozen has overwritten it. This task still knows every
            // acknowledgement, so the next start need not fail.
            detector.labelWith(new AcksLabel(covers, Map.of()));
            referenced = AcksEntry.NONE;
            written = AcksEntry.NONE;
        } else if (stored.equals(written) && !written.equals(referenced)) {
            detector.labelWith(AcksLabel.after(written, covers));
            referenced = written;
        }
    }
}
