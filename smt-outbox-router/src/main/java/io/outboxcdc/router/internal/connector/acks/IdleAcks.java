package io.outboxcdc.router.internal.connector.acks;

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
        void write(String acks);

        /** What Kafka has committed. It can wait for any open transaction in the offsets topic. */
        String read();
    }

    /** What idle partitions may add to each offset. A pipeline with few partitions never needs the entry. */
    private static final int MAX_IDLE_BYTES = 256;

    private final LossDetector detector;
    private final Predicate<String> covers;
    private final Store store;
    private String previous = "";
    private String written = "";
    private boolean pending;
    private boolean stopped;

    public IdleAcks(LossDetector detector, Predicate<String> covers, Store store) {
        this.detector = detector;
        this.covers = covers;
        this.store = store;
    }

    /** Call it at intervals. A partition is idle if it has had no record since the previous call. */
    public void refresh() {
        if (!pending) {
            writeIfIdle();
        } else if (store.read().equals(written)) {
            omitWritten();
        }
    }

    /** After this, the label and the entry belong to the next stream. */
    public synchronized void stop() {
        stopped = true;
    }

    private synchronized void writeIfIdle() {
        PartitionEnds ends = detector.ends(false);
        // A starting task ignores a topic without an id, so the offsets must go on listing it.
        ends.topics.values().removeIf(topic -> topic.id.isEmpty());
        int idleBytes = detector.label().text(ends).length()
                - after(previous).text(ends).length();
        previous = new AcksLabel(covers, Map.of()).text(ends);
        if (idleBytes > MAX_IDLE_BYTES && !stopped) {
            store.write(previous);
            written = previous;
            pending = true;
        }
    }

    private synchronized void omitWritten() {
        if (!stopped) {
            detector.labelWith(after(written));
        }
        pending = false;
    }

    private AcksLabel after(String acks) {
        return new AcksLabel(covers, AcksLabel.merge(Map.of(), acks), true);
    }
}
